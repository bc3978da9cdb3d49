import { type StatusPageSettings, statusPageSettings } from '@/common/monitoring/status-page';
import type { Sql } from '@/server/db/database';
import { toJson } from '@/server/db/json-column';

export async function readStatusPage(sql: Sql): Promise<StatusPageSettings> {
  return statusPageSettings.parse((await sql.prisma.statusPage.findFirst())?.settings ?? {});
}

export async function saveStatusPage(sql: Sql, settings: StatusPageSettings): Promise<void> {
  const row = { id: 'status', settings: toJson(settings) };
  await sql.prisma.statusPage.upsert({ where: { id: row.id }, create: row, update: row });
}

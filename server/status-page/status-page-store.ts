import { type StatusPageSettings, statusPageSettings } from '@/common/monitoring/status-page';
import type { Sql } from '@/server/db/database';

export async function readStatusPage(sql: Sql): Promise<StatusPageSettings> {
  const { rows } = await sql.query<{ settings: unknown }>('SELECT settings FROM "StatusPage"');
  return statusPageSettings.parse(rows[0]?.settings ?? {});
}

export async function saveStatusPage(sql: Sql, settings: StatusPageSettings): Promise<void> {
  await sql.query(
    `INSERT INTO "StatusPage" (id, settings) VALUES ('status', $1::jsonb)
     ON CONFLICT (id) DO UPDATE SET settings = excluded.settings`,
    [JSON.stringify(settings)],
  );
}

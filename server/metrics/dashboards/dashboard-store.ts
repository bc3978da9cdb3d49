import type { Sql } from '@/server/db/database';
import type { DashboardModel } from '@/server/db/generated/models';

/** `replacedFile` is the SHA-256 of the file that this version replaced. */
export type StoredDashboard = Readonly<DashboardModel>;

export async function listDashboards(sql: Sql): Promise<readonly StoredDashboard[]> {
  return await sql.prisma.dashboard.findMany();
}

export async function findDashboard(sql: Sql, name: string): Promise<StoredDashboard | undefined> {
  return (await sql.prisma.dashboard.findUnique({ where: { name } })) ?? undefined;
}

/** Serialises changes, so that panels that are added at the same time are all kept. */
export async function lockDashboards(sql: Sql): Promise<void> {
  await sql.query('LOCK TABLE "Dashboard" IN EXCLUSIVE MODE');
}

/** A null `replacedFile` keeps the stored one, because another server may have that file. */
export async function saveDashboard(
  sql: Sql,
  { name, text, replacedFile }: StoredDashboard,
): Promise<void> {
  const update = replacedFile === null ? { text } : { text, replacedFile };
  await sql.prisma.dashboard.upsert({ where: { name }, create: { name, ...update }, update });
}

export async function deleteDashboard(sql: Sql, name: string): Promise<void> {
  await sql.prisma.dashboard.deleteMany({ where: { name } });
}

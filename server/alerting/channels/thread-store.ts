import type { Threads } from '@/common/alerting/channels/channel-request';
import type { Sql } from '@/server/db/database';

/** The channel's existing threads for these incidents. */
export async function findThreads(
  sql: Sql,
  channelId: string,
  incidentIds: readonly string[],
): Promise<Threads> {
  const { rows } = await sql.query<{ id: string; thread: string }>(
    `SELECT "incidentId" AS id, thread FROM "AlertThread"
     WHERE "channelId" = $1 AND "incidentId" = ANY($2::text[])`,
    [channelId, incidentIds],
  );
  return Object.fromEntries(rows.map(({ id, thread }) => [id, thread]));
}

/** Saves threads for follow-up messages about these incidents. */
export async function saveThreads(
  sql: Sql,
  channelId: string,
  { threads, nowMs }: { readonly threads: Threads; readonly nowMs: number },
): Promise<void> {
  const incidentIds = Object.keys(threads);
  if (incidentIds.length === 0) return;
  await sql.query(
    `INSERT INTO "AlertThread" ("channelId", "incidentId", thread, at)
     SELECT $1, begun.id, to_jsonb(begun.thread), $4
     FROM unnest($2::text[], $3::text[]) AS begun(id, thread)
     ON CONFLICT ("channelId", "incidentId") DO UPDATE SET thread = excluded.thread, at = excluded.at`,
    [channelId, incidentIds, Object.values(threads), new Date(nowMs)],
  );
}

/** Call when a channel is deleted or its destination changes. */
export async function dropThreads(sql: Sql, channelId: string): Promise<void> {
  await sql.prisma.alertThread.deleteMany({ where: { channelId } });
}

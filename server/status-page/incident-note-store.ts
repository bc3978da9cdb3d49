import { DAY_MS } from '@/common/base/duration';
import type { IncidentNote } from '@/common/monitoring/incident-note';
import type { Sql } from '@/server/db/database';
import { toJson } from '@/server/db/json-column';
import { isRetained } from '@/server/platform/jobs/clock-reading-store';

const RESOLVED_LISTED_MAX = 100;
const RETENTION_MS = 400 * DAY_MS;

/** All open notes, then the latest that were resolved since the given time. */
export async function findNotes(sql: Sql, sinceMs: number): Promise<readonly IncidentNote[]> {
  const { rows } = await sql.query<{ note: IncidentNote }>(
    `SELECT note FROM "IncidentNote" WHERE "resolvedAt" IS NULL OR id IN (
       SELECT id FROM "IncidentNote" WHERE "resolvedAt" >= $1 ORDER BY "resolvedAt" DESC LIMIT $2)
     ORDER BY "resolvedAt" DESC NULLS FIRST, "createdAt" DESC, id`,
    [new Date(sinceMs), RESOLVED_LISTED_MAX],
  );
  return rows.map(({ note }) => note);
}

/** Locks the note until the transaction ends. */
export async function lockNote(sql: Sql, id: string): Promise<IncidentNote | undefined> {
  const { rows } = await sql.query<{ note: IncidentNote }>(
    'SELECT note FROM "IncidentNote" WHERE id = $1 FOR UPDATE',
    [id],
  );
  return rows[0]?.note;
}

export async function saveNote(sql: Sql, note: IncidentNote, nowMs: number): Promise<void> {
  const [latest] = note.updates;
  const resolvedAt = latest?.status === 'resolved' ? new Date(latest.atMs) : null;
  const update = { note: toJson(note), resolvedAt };
  const create = { id: note.id, createdAt: new Date(nowMs), ...update };
  await sql.prisma.incidentNote.upsert({ where: { id: note.id }, create, update });
}

export async function deleteNote(sql: Sql, id: string): Promise<void> {
  await sql.prisma.incidentNote.deleteMany({ where: { id } });
}

export async function expireNotes(sql: Sql, nowMs: number): Promise<void> {
  const isKept = isRetained('"resolvedAt"', RETENTION_MS);
  await sql.query(`DELETE FROM "IncidentNote" WHERE "resolvedAt" < $1 AND NOT ${isKept}`, [
    new Date(nowMs - RETENTION_MS),
  ]);
}

import type { HistoryIncident, HistoryRevision } from '@/common/admin/history-entry';
import type { TimelineEntry } from '@/common/fleet/timeline';
import { ALL_KEYS } from '@/common/protocol/node-document';
import type { Sql } from '@/server/db/database';
import { incidentSubject, revisionSubject, SUBJECT_SQL } from '@/server/platform/timeline/subjects';

/** The history of a check reaches back this many revisions of its pack. */
const REVISIONS_MAX = 200;

const FORMER = `(SELECT COALESCE(max(number), 0) FROM "PackRevision" earlier
  WHERE earlier.scope = revision.scope AND earlier.number < revision.number
    AND NOT earlier."isInternal")`;

/** By event ID, the alert that a check's change belongs to. A problem precedes its alert. */
export async function findIncidentsOfChecks(
  sql: Sql,
  events: readonly TimelineEntry[],
): Promise<ReadonlyMap<string, string>> {
  const ids = events.filter(({ kind }) => kind === 'check-state').map(({ id }) => BigInt(id));
  if (ids.length === 0) return new Map();
  const { rows } = await sql.query<{ id: string; incidentId: string }>(
    `SELECT DISTINCT ON (entry.id) entry.id::text, incident.id::text AS "incidentId"
     FROM "TimelineEntry" entry
       JOIN "AlertMember" member ON member."nodeId" = entry."nodeId"
         AND 'check ' || member."check" = ${SUBJECT_SQL}
       JOIN "AlertIncident" incident ON incident.id = member."incidentId"
     WHERE entry.id = ANY($1::int8[]) AND entry.at >= incident."openedAt" - interval '5 minutes'
       AND entry.at <= COALESCE(incident."closedAt", 'infinity')
     ORDER BY entry.id, incident."openedAt"`,
    [ids],
  );
  return new Map(rows.map(({ id, incidentId }) => [id, incidentId]));
}

/** The alerts among these subjects, by subject. */
export async function findIncidents(
  sql: Sql,
  subjects: readonly string[],
): Promise<ReadonlyMap<string, HistoryIncident>> {
  const ids = subjects.flatMap((subject) => /^incident (\d{1,15})$/.exec(subject)?.[1] ?? []);
  const { rows } = await sql.query<HistoryIncident>(
    `SELECT id::text, title, worst, "toldAt" IS NOT NULL AS "isNotified",
       (extract(epoch FROM "openedAt") * 1000)::float8 AS "openedMs",
       (extract(epoch FROM "closedAt") * 1000)::float8 AS "closedMs",
       EXISTS (SELECT FROM "AlertMember" WHERE "incidentId" = incident.id AND "isGone") AS "isGone"
     FROM "AlertIncident" incident WHERE id = ANY($1::int8[])`,
    [ids.map(BigInt)],
  );
  return new Map(rows.map((row) => [incidentSubject(row.id), row]));
}

/** The revisions among these subjects, by subject. */
export async function findRevisions(
  sql: Sql,
  subjects: readonly string[],
): Promise<ReadonlyMap<string, HistoryRevision>> {
  const wanted = subjects.flatMap((subject) => {
    const [, number, scope] = /^revision (\d{1,9}) (.+)$/.exec(subject) ?? [];
    return scope === undefined ? [] : { scope, number: Number(number) };
  });
  const { rows } = await sql.query<HistoryRevision>(
    `SELECT scope, number, ${FORMER} AS former, author, reason
     FROM jsonb_to_recordset($1::jsonb) AS wanted(scope text, number int4)
       JOIN "PackRevision" revision USING (scope, number)`,
    [JSON.stringify(wanted)],
  );
  return new Map(rows.map((row) => [revisionSubject(row.scope, row.number), row]));
}

export interface PackChange extends Pick<HistoryRevision, 'scope' | 'number' | 'former'> {
  /** The changed files that were asked for. */
  readonly paths: readonly string[];
}

/**
 * The latest revisions that changed some files, in any scope.
 * @param pattern of their paths, for `LIKE`
 */
export async function findRevisionsChanging(
  sql: Sql,
  pattern: string,
): Promise<readonly PackChange[]> {
  const { rows } = await sql.query<PackChange>(
    `SELECT scope, number, ${FORMER} AS former, paths
     FROM "PackRevision" revision, LATERAL (
       SELECT array_agg(file ->> 'path') AS paths FROM jsonb_array_elements(changed) AS file
       WHERE file ->> 'path' LIKE $1) own
     WHERE NOT "isInternal" AND paths IS NOT NULL ORDER BY "createdAt" DESC LIMIT ${REVISIONS_MAX}`,
    [pattern],
  );
  return rows;
}

interface ServiceParts {
  readonly roles: readonly string[];
  readonly nodeIds: readonly string[];
  readonly checks: readonly string[];
}

/** @param name of a service, or the ID of one of its roles */
export async function findServiceParts(sql: Sql, name: string): Promise<ServiceParts> {
  const { rows } = await sql.query<{ role: string; nodeId: string; checks: string[] | null }>(
    `SELECT key AS role, "nodeId", json -> 'checks' AS checks FROM "NodeDocument"
     WHERE kind = 'role' AND key <> '${ALL_KEYS}' AND $1 IN (key, json ->> 'name')`,
    [name],
  );
  return {
    roles: [...new Set(rows.map(({ role }) => role))],
    nodeIds: [...new Set(rows.map(({ nodeId }) => nodeId))],
    checks: [...new Set(rows.flatMap(({ checks }) => checks ?? []))],
  };
}

import { z } from 'zod';
import type { AlertMatcher } from '@/common/alerting/alert-matcher';
import { isNodeless, sourcesMatching } from '@/common/alerting/problem-sources';
import {
  type FormerDuration,
  formerDuration,
  type Silence,
  silenceEdit,
} from '@/common/alerting/silence';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import type { Sql, SqlValue } from '@/server/db/database';
import type { AlertSilenceModel } from '@/server/db/generated/models';
import { toJson } from '@/server/db/json-column';
import { groupSetSql } from '@/server/db/node-sql';
import { rolesSql } from '@/server/monitoring/roles/roles-sql';

type Row = Omit<AlertSilenceModel, 'overAt'>;

export interface StoredSilence extends Silence {
  /** The creator, who may expire it without being an operator. */
  readonly createdById: string;
  /** The oldest first. */
  readonly formerly: readonly FormerDuration[];
}

const storedEdit = silenceEdit.extend({ formerly: z.array(formerDuration).default([]) });

const COLUMNS = 'id, silence, "createdBy", "createdById", "createdAt", "endedAt"';

/** Active and scheduled silences, optionally of one kind, newest first. */
export async function findSilences(
  sql: Sql,
  nowMs: number,
  kind?: Silence['kind'],
): Promise<readonly StoredSilence[]> {
  const { rows } = await sql.query<Row>(
    `SELECT ${COLUMNS} FROM "AlertSilence"
     WHERE "endedAt" IS NULL AND ("overAt" IS NULL OR "overAt" > $1)
       AND ($2::text IS NULL OR silence->>'kind' = $2)
     ORDER BY "createdAt" DESC, id`,
    [new Date(nowMs), kind ?? null],
  );
  return rows.flatMap(silenceOf);
}

/** Counts active and scheduled silences. */
export async function countSilences(sql: Sql, nowMs: number): Promise<number> {
  const OR = [{ overAt: null }, { overAt: { gt: new Date(nowMs) } }];
  return await sql.prisma.alertSilence.count({ where: { endedAt: null, OR } });
}

/** Silences created since the given time, newest first. */
export async function findPastSilences(
  sql: Sql,
  sinceMs: number,
): Promise<readonly StoredSilence[]> {
  const rows = await sql.prisma.alertSilence.findMany({
    where: { createdAt: { gte: new Date(sinceMs) } },
    orderBy: [{ createdAt: 'desc' }, { id: 'asc' }],
    omit: { overAt: true },
    take: 1000,
  });
  return rows.flatMap(silenceOf);
}

/** Maintenance that has been active at any point since the given time. */
export async function findPastMaintenance(
  sql: Sql,
  sinceMs: number,
): Promise<readonly StoredSilence[]> {
  const { rows } = await sql.query<Row>(
    `SELECT ${COLUMNS} FROM "AlertSilence" WHERE silence->>'kind' = 'maintenance'
       AND ("endedAt" IS NULL OR "endedAt" > $1) AND ("overAt" IS NULL OR "overAt" > $1)
     ORDER BY "createdAt" DESC, id LIMIT 5000`,
    [new Date(sinceMs)],
  );
  return rows.flatMap(silenceOf);
}

export async function findSilence(sql: Sql, id: string): Promise<StoredSilence | undefined> {
  const row = await sql.prisma.alertSilence.findUnique({ where: { id }, omit: { overAt: true } });
  return row === null ? undefined : silenceOf(row)[0];
}

/** Locks the silence until the transaction ends. */
export async function lockSilence(sql: Sql, id: string): Promise<StoredSilence | undefined> {
  const { rows } = await sql.query<Row>(
    `SELECT ${COLUMNS} FROM "AlertSilence" WHERE id = $1 FOR UPDATE`,
    [id],
  );
  return rows.flatMap(silenceOf)[0];
}

/** @param overMs the end of its last window; null if it never ends */
export async function saveSilence(
  sql: Sql,
  silence: StoredSilence,
  overMs: number | null,
): Promise<void> {
  const create = rowOf(silence, overMs);
  const update = { silence: create.silence, endedAt: create.endedAt, overAt: create.overAt };
  await sql.prisma.alertSilence.upsert({ where: { id: silence.id }, create, update });
}

/**
 * @param overMs as for `saveSilence`
 * @returns false if the ID exists, leaving that silence unchanged
 */
export async function addSilence(
  sql: Sql,
  silence: StoredSilence,
  overMs: number | null,
): Promise<boolean> {
  const data = rowOf(silence, overMs);
  return (await sql.prisma.alertSilence.createMany({ data, skipDuplicates: true })).count > 0;
}

function rowOf(
  { id, createdBy, createdById, createdMs, endedMs, ...edit }: StoredSilence,
  overMs: number | null,
) {
  const times = { createdAt: new Date(createdMs), endedAt: at(endedMs), overAt: at(overMs) };
  return { id, silence: toJson(edit), createdBy, createdById, ...times };
}

export async function endSilences(sql: Sql, ids: readonly string[], nowMs: number): Promise<void> {
  if (ids.length === 0) return;
  await sql.query(
    'UPDATE "AlertSilence" SET "endedAt" = $2 WHERE id = ANY($1::text[]) AND "endedAt" IS NULL',
    [ids, new Date(nowMs)],
  );
}

/** Ends silences after a recovery, only if they cover no nodes beyond the reporter's. */
export async function endSilencesOf(
  sql: Sql,
  ids: readonly string[],
  { nodeIds, nowMs }: { readonly nodeIds: readonly string[]; readonly nowMs: number },
): Promise<void> {
  if (ids.length === 0) return;
  await sql.query(
    `UPDATE "AlertSilence" SET "endedAt" = $2
     WHERE id = ANY($1::text[]) AND "endedAt" IS NULL AND silence->'endsWhenWell' = 'true'
       AND silence->'matcher'->'nodeIds' <> '[]' AND silence->'matcher'->'nodeIds' <@ $3::jsonb`,
    [ids, new Date(nowMs), JSON.stringify(nodeIds)],
  );
}

/** Omits unreadable silences written by a newer version. */
function silenceOf({ silence, createdAt, endedAt, ...row }: Row): StoredSilence[] {
  const edit = storedEdit.safeParse(silence);
  if (!edit.success) return [];
  const endedMs = endedAt?.getTime() ?? null;
  return [{ ...edit.data, ...row, createdMs: createdAt.getTime(), endedMs }];
}

function at(ms: number | null): Date | null {
  return ms === null ? null : new Date(ms);
}

/** The current suppression count of each silence. */
export async function countSuppressed(sql: Sql): Promise<ReadonlyMap<string, number>> {
  const { rows } = await sql.query<{ id: string; members: number }>(
    `SELECT member.hold->>'silenceId' AS id, count(*)::int4 AS members
     FROM "AlertMember" member JOIN "AlertIncident" incident ON incident.id = member."incidentId"
     WHERE incident."closedAt" IS NULL AND member.hold->>'by' = 'silence' GROUP BY 1`,
  );
  return new Map(rows.map(({ id, members }) => [id, members]));
}

export async function countNodes(
  sql: Sql,
  { group, nodeIds, roles, checks }: AlertMatcher,
): Promise<number> {
  const values: SqlValue[] = [];
  const isSelected = group.trim() === '' ? 'TRUE' : groupSetSql(readGroupSet(group), values);
  const ids = values.push(nodeIds);
  const names = values.push(roles);
  const isAnyNode = checks.some((check) => sourcesMatching(check).length > 0 && !isNodeless(check));
  const wanted = `$${values.push(isAnyNode ? [] : checks)}::text[]`;
  const { rows } = await sql.query<{ nodes: number }>(
    `SELECT count(*)::int4 AS nodes FROM "Node" WHERE admission = 'active' AND ${isSelected}
       AND (cardinality($${ids}::text[]) = 0 OR id = ANY($${ids}::text[]))
       AND (cardinality(${wanted}) = 0 OR id IN (SELECT "nodeId" FROM "NodeCheck"
         WHERE applies AND ("check" = ANY(${wanted}) OR pack || '.*' = ANY(${wanted}))))
       AND (cardinality($${names}::text[]) = 0 OR EXISTS (
         SELECT FROM unnest(${rolesSql('"Node"')}) AS played(role)
         WHERE role = ANY($${names}::text[]) OR split_part(role, '.', 1) || '.*' = ANY($${names}::text[])))`,
    values,
  );
  return rows[0]?.nodes ?? 0;
}

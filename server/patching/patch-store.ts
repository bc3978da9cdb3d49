import { DAY_MS } from '@/common/base/duration';
import {
  type PatchRun,
  type PatchRunRow,
  type StoredHost,
  type StoredHostRow,
  TURN_PHASES,
} from '@/common/patching/patch-run';
import type { Sql, SqlValue } from '@/server/db/database';
import { toJson } from '@/server/db/json-column';
import { isRetained } from '@/server/platform/jobs/clock-reading-store';

export interface CountedRun extends Omit<PatchRunRow, 'nextMs' | 'isIncomplete' | 'isPaused'> {
  /** Version 0.2.0 stored its plan, so its author has not chosen a restart policy. */
  readonly lacksRestartPolicy?: boolean;
}

export interface HostOfRun extends StoredHost {
  readonly runId: number;
}

const RETENTION_MS = 400 * DAY_MS;
const msOf = (column: string) => `(extract(epoch FROM "${column}") * 1000)::float8`;
/** Plans from before the restart policy get its default. */
const RUN = `id, '{"restart":"if-needed"}'::jsonb || plan AS plan, state, reason, author, "scheduleId", ${msOf('untilAt')} AS "untilMs",
  ${msOf('createdAt')} AS "createdMs", ${msOf('changedAt')} AS "changedMs"`;
/** The states of hosts that need the driver or an operator. */
const UNFINISHED = `(${[...TURN_PHASES, 'releasing', 'failed'].map((state) => `'${state}'`).join()})`;
const IS_OPEN = `(state NOT IN ('done', 'cancelled')
  OR id IN (SELECT "runId" FROM "PatchHost" WHERE state IN ${UNFINISHED}))`;
const HOST = `status || jsonb_build_object('runId', "runId", 'nodeId', "nodeId", 'state', state,
  'packages', packages, 'output', output) AS host`;

export async function addRun(
  sql: Sql,
  run: Omit<PatchRun, 'id' | 'changedMs'>,
  hosts: readonly StoredHost[],
): Promise<number> {
  const { plan, state, reason, author, scheduleId, untilMs, createdMs } = run;
  const createdAt = new Date(createdMs);
  const times = { untilAt: dateOf(untilMs), createdAt, changedAt: createdAt };
  const data = { plan: toJson(plan), state, reason, author, scheduleId, ...times };
  const { id } = await sql.prisma.patchRun.create({ data });
  await sql.query(
    `INSERT INTO "PatchHost" ("runId", "nodeId", position, state, status, packages, output)
     SELECT $1, host ->> 'nodeId', position, host ->> 'state',
       host - '{nodeId,state,packages,output}'::text[], '[]', ''
     FROM jsonb_array_elements($2::text::jsonb) WITH ORDINALITY AS one(host, position)`,
    [id, JSON.stringify(hosts)],
  );
  return id;
}

export async function saveRun(sql: Sql, run: PatchRun): Promise<void> {
  const { id, state, reason, untilMs, changedMs } = run;
  const data = { state, reason, untilAt: dateOf(untilMs), changedAt: new Date(changedMs) };
  await sql.prisma.patchRun.updateMany({ where: { id }, data });
}

/** Serialises all changes, because the turns of different runs exclude each other. */
export async function lockRuns(sql: Sql): Promise<void> {
  await sql.query('LOCK TABLE "PatchRun" IN EXCLUSIVE MODE');
}

export async function findRun(sql: Sql, id: number): Promise<CountedRun | undefined> {
  return (await findCounted(sql, 'WHERE id = $1', [id]))[0];
}

/** Open runs and schedules first, then the newest. */
export function listRuns(sql: Sql, limit: number): Promise<readonly CountedRun[]> {
  return findCounted(sql, `ORDER BY ${IS_OPEN} DESC, id DESC LIMIT $1`, [limit]);
}

/** Schedules, and runs that are not over or still have an unfinished host. Oldest first. */
export async function findOpenRuns(sql: Sql): Promise<readonly PatchRun[]> {
  const { rows } = await sql.query<PatchRun>(
    `SELECT ${RUN} FROM "PatchRun" WHERE ${IS_OPEN} ORDER BY id`,
  );
  return rows;
}

/**
 * Each schedule's last finished run, if it was incomplete. Cancelling the schedule hides it, and so
 * does a later complete run with the same targets and updates.
 */
export async function findIncompleteScheduledRuns(sql: Sql): Promise<readonly PatchRun[]> {
  const { rows } = await sql.query<PatchRun>(
    `SELECT ${RUN} FROM "PatchRun" run
     WHERE state = 'done' AND reason <> ''
       AND "scheduleId" IN (SELECT id FROM "PatchRun" WHERE state IN ('scheduled', 'done'))
       AND NOT EXISTS (SELECT FROM "PatchRun" later WHERE later.id > run.id AND later.state = 'done'
         AND (later."scheduleId" = run."scheduleId" OR later.reason = ''
           AND later.plan -> 'targets' = run.plan -> 'targets'
           AND later.plan -> 'updates' = run.plan -> 'updates'))
     ORDER BY id`,
  );
  return rows;
}

async function findCounted(sql: Sql, clause: string, values: readonly SqlValue[]) {
  const { rows } = await sql.query<CountedRun>(
    `SELECT ${RUN}, (SELECT coalesce(jsonb_object_agg(state, count), '{}') FROM (
       SELECT state, count(*) FROM "PatchHost" WHERE "runId" = id GROUP BY state) counted) AS counts,
       ARRAY(SELECT status ->> 'name' FROM "PatchHost" host WHERE "runId" = id
         ORDER BY host.state <> 'failed', position LIMIT 3) AS "hostNames",
       plan -> 'restart' IS NULL AS "lacksRestartPolicy"
     FROM "PatchRun" ${clause}`,
    [...values],
  );
  return rows;
}

/** In order. */
export async function listHosts(sql: Sql, runId: number): Promise<StoredHostRow[]> {
  const { rows } = await sql.query<{ host: StoredHostRow }>(
    `SELECT status || jsonb_build_object('runId', "runId", 'nodeId', "nodeId", 'state', state,
       'packageCount', jsonb_array_length(packages)) AS host
     FROM "PatchHost" WHERE "runId" = $1 ORDER BY position`,
    [runId],
  );
  return rows.map(({ host }) => host);
}

export async function findHost(sql: Sql, runId: number, nodeId: string) {
  return (await findHosts(sql, '"runId" = $1 AND "nodeId" = $2', [runId, nodeId]))[0];
}

/** The hosts of all runs that are in their turn, have failed or are being released. */
export function findUnfinishedHosts(sql: Sql): Promise<HostOfRun[]> {
  return findHosts(sql, `state IN ${UNFINISHED}`, []);
}

async function findHosts(sql: Sql, condition: string, values: SqlValue[]): Promise<HostOfRun[]> {
  const { rows } = await sql.query<{ host: HostOfRun }>(
    `SELECT ${HOST} FROM "PatchHost" WHERE ${condition} ORDER BY "runId", position`,
    values,
  );
  return rows.map(({ host }) => host);
}

/** Changes the given fields. */
export async function updateHost(
  sql: Sql,
  { runId, nodeId }: Pick<HostOfRun, 'runId' | 'nodeId'>,
  { state, packages, output, ...status }: Partial<StoredHost>,
): Promise<void> {
  await sql.query(
    `UPDATE "PatchHost" SET state = coalesce($3, state), status = status || $4::text::jsonb,
       packages = coalesce($5::text::jsonb, packages), output = coalesce($6, output)
     WHERE "runId" = $1 AND "nodeId" = $2`,
    [
      ...[runId, nodeId, state ?? null, JSON.stringify(status)],
      ...[packages === undefined ? null : JSON.stringify(packages), output ?? null],
    ],
  );
}

/** @returns the number of hosts */
export async function skipWaitingHosts(
  sql: Sql,
  runId: number,
  status: Pick<StoredHost, 'reason' | 'sinceMs'>,
): Promise<number> {
  const { rows } = await sql.query(
    `UPDATE "PatchHost" SET state = 'skipped', status = status || $2::text::jsonb
     WHERE "runId" = $1 AND state = 'waiting' RETURNING 1`,
    [runId, JSON.stringify(status)],
  );
  return rows.length;
}

export async function expireRuns(sql: Sql, nowMs: number): Promise<void> {
  const isKept = `${IS_OPEN} OR ${isRetained('"changedAt"', RETENTION_MS)}`;
  await sql.query(`DELETE FROM "PatchRun" WHERE "changedAt" < $1 AND NOT (${isKept})`, [
    new Date(nowMs - RETENTION_MS),
  ]);
}

function dateOf(ms: number | null): Date | null {
  return ms === null ? null : new Date(ms);
}

import type { Condition, Severity } from '@/common/alerting/alert';
import type { AlertEffects, SavedAlerts } from '@/common/alerting/engine/alert-effects';
import type { Incident, IncidentSubject } from '@/common/alerting/engine/incident';
import type { NotifiedIncident } from '@/common/alerting/engine/notified';
import type { Suppression } from '@/common/alerting/engine/suppression';
import type { Acknowledgement } from '@/common/alerting/silence';
import { AGENT_NUMBERS } from '@/common/protocol/saved-alerts';
import type { Sql } from '@/server/db/database';
import { listChannels } from '../channels/channel-store';
import type { EndedIncident } from '../channels/late-message';
import type { IncidentColumns, MemberId, MemberRow } from './incident-record';
import { IS_GONE } from './incident-row';

interface StoredIncident extends Pick<Incident, 'cause' | 'title' | 'severity' | 'isSettled'> {
  readonly id: bigint;
  readonly openedAt: Date;
  readonly closedAt: Date | null;
  readonly joinedAt: Date;
  readonly waitingAt: Date | null;
  readonly ack: Acknowledgement | null;
}

interface StoredMember {
  readonly incidentId: bigint;
  readonly condition: Condition;
  readonly changedAt: Date;
  readonly worst: Severity;
  readonly isGone: boolean;
}

interface StoredNotification {
  readonly incidentId: bigint;
  readonly channelId: string;
  readonly messages: number;
  readonly lastAt: Date;
  readonly takenBy: string | null;
  readonly members: NotifiedIncident['subjects'];
}

/**
 * The state from which a new engine resumes.
 * @param settledIds final incidents to include
 */
export async function readSavedAlerts(
  sql: Sql,
  settledIds: readonly string[] = [],
): Promise<SavedAlerts> {
  const incidents = await readIncidents(sql, 'NOT "isSettled" OR id = ANY($1::int8[])', settledIds);
  const { rows: notifications } = await sql.query<StoredNotification>(
    `SELECT "incidentId", "channelId", messages, "lastAt", "takenBy", members
     FROM "AlertTold"
     WHERE "incidentId" = ANY($1::int8[])`,
    [incidents.map(({ id }) => BigInt(id))],
  );
  return {
    lastNumber: await readLastNumber(sql),
    incidents,
    told: notifications.map(({ incidentId, lastAt, members, ...row }) => ({
      ...row,
      incidentId: String(incidentId),
      lastMs: lastAt.getTime(),
      subjects: members,
    })),
    channels: (await listChannels(sql)).map(({ id, sentMs }) => ({ channelId: id, sentMs })),
    // Each silence records its own end.
    endedSilenceIds: [],
  };
}

/** An incident with all its past and present subjects; undefined if not found. */
export async function readIncident(sql: Sql, id: string): Promise<Incident | undefined> {
  const [incident] = await readIncidents(sql, 'id = ANY($1::int8[])', [id]);
  return incident;
}

/** @param condition on "AlertIncident", in which `$1` are the ids */
async function readIncidents(
  sql: Sql,
  condition: string,
  ids: readonly string[],
): Promise<readonly Incident[]> {
  const { rows: incidents } = await sql.query<StoredIncident>(
    `SELECT id, cause, title, severity, "isSettled", "openedAt", "closedAt", "joinedAt", "waitingAt",
       ack FROM "AlertIncident" WHERE ${condition} ORDER BY id`,
    [ids.map(BigInt)],
  );
  const { rows: members } = await sql.query<StoredMember>(
    `SELECT "incidentId", condition, "changedAt", worst, "isGone" FROM "AlertMember"
     WHERE "incidentId" = ANY($1::int8[]) ORDER BY "changedAt", key`,
    [incidents.map(({ id }) => id)],
  );
  const subjects = new Map<bigint, IncidentSubject[]>(incidents.map(({ id }) => [id, []]));
  for (const member of members) subjects.get(member.incidentId)?.push(subjectOf(member));
  return incidents.map((row) => incidentOf(row, subjects.get(row.id) ?? []));
}

/**
 * The resolved incidents among the given ones, by number.
 * @param isSettled only those without pending notifications
 */
export async function findEnded(
  sql: Sql,
  ids: readonly string[],
  isSettled: boolean,
): Promise<ReadonlyMap<string, EndedIncident>> {
  const { rows } = await sql.query<{ id: bigint; title: string; closedAt: Date; isGone: boolean }>(
    `SELECT id, title, "closedAt", ${IS_GONE} AS "isGone" FROM "AlertIncident" incident
     WHERE id = ANY($1::int8[]) AND "closedAt" IS NOT NULL AND ("isSettled" OR NOT $2::boolean)`,
    [ids.map(BigInt), isSettled],
  );
  return new Map(
    rows.map(({ id, closedAt, ...end }) => [String(id), { ...end, closedMs: closedAt.getTime() }]),
  );
}

/** The subjects of these incidents that are failing now. */
export async function findFailingSubjects(
  sql: Sql,
  ids: readonly string[],
): Promise<readonly { readonly incidentId: string; readonly condition: Condition }[]> {
  const { rows } = await sql.query<{ incidentId: bigint; condition: Condition }>(
    `SELECT "incidentId", condition FROM "AlertMember"
     WHERE "incidentId" = ANY($1::int8[]) AND severity <> 'ok'`,
    [ids.map(BigInt)],
  );
  return rows.map(({ incidentId, condition }) => ({ incidentId: String(incidentId), condition }));
}

/** Ignores agent-assigned numbers until the server has used all lower ones. */
async function readLastNumber(sql: Sql): Promise<number> {
  const { rows } = await sql.query<{ own: bigint; any: bigint }>(
    `SELECT coalesce(max(id) FILTER (WHERE id < $1), 0) AS own, coalesce(max(id), 0) AS any
     FROM "AlertIncident"`,
    [AGENT_NUMBERS.first],
  );
  const { own = 0n, any = 0n } = rows[0] ?? {};
  return Number(own) < AGENT_NUMBERS.first - 1 ? Number(own) : Number(any);
}

function incidentOf(stored: StoredIncident, subjects: readonly IncidentSubject[]): Incident {
  const { id, openedAt, closedAt, joinedAt, waitingAt, ...row } = stored;
  return {
    ...row,
    id: String(id),
    openedMs: openedAt.getTime(),
    closedMs: closedAt?.getTime() ?? null,
    joinedMs: joinedAt.getTime(),
    waitingMs: waitingAt?.getTime() ?? null,
    subjects,
  };
}

function subjectOf({ condition, changedAt, worst, isGone }: StoredMember): IncidentSubject {
  return { condition, changedMs: changedAt.getTime(), worst, isGone };
}

/** Replaces all members of these incidents. */
export async function replaceMembers(
  sql: Sql,
  incidents: readonly Pick<Incident, 'id'>[],
  rows: readonly MemberRow[],
): Promise<void> {
  await sql.query('DELETE FROM "AlertMember" WHERE "incidentId" = ANY($1::int8[])', [
    incidents.map(({ id }) => BigInt(id)),
  ]);
  await writeMembers(sql, rows);
}

/**
 * Members are written before their incident. Orphans would join the next incident with that number.
 */
export async function dropStrayMembers(sql: Sql): Promise<void> {
  await sql.query(
    `DELETE FROM "AlertMember" member
     WHERE NOT EXISTS (SELECT FROM "AlertIncident" incident WHERE incident.id = member."incidentId")`,
  );
}

/**
 * Resumes the final incidents whose end an enabled channel still awaits. Version 0.4.0 could adopt
 * an incident as final from an agent that did not know of the server's notification.
 */
export async function resumeOwedIncidents(sql: Sql, closedAfterMs: number): Promise<void> {
  await sql.query(
    `UPDATE "AlertIncident" incident SET "isSettled" = false
     WHERE "isSettled" AND "closedAt" > $1 AND EXISTS (
       SELECT FROM "AlertTold" told
       JOIN "AlertChannel" channel ON channel.id = told."channelId" AND channel."isOn"
       JOIN "AlertMember" member ON member."incidentId" = told."incidentId"
       WHERE told."incidentId" = incident.id AND told.members->member.key->>'severity' <> 'ok')`,
    [new Date(closedAfterMs)],
  );
}

/** JSON keys map to column names. */
export async function writeMembers(sql: Sql, rows: readonly MemberRow[]): Promise<void> {
  await sql.query(
    `INSERT INTO "AlertMember" SELECT * FROM jsonb_populate_recordset(NULL::"AlertMember", $1::jsonb)
     ON CONFLICT ("incidentId", key) DO UPDATE SET "nodeName" = excluded."nodeName",
       severity = excluded.severity, rank = excluded.rank, condition = excluded.condition,
       "changedAt" = excluded."changedAt", worst = excluded.worst, "isGone" = excluded."isGone",
       hold = excluded.hold`,
    [JSON.stringify(rows)],
  );
}

export async function deleteMembers(sql: Sql, members: readonly MemberId[]): Promise<void> {
  if (members.length === 0) return;
  await sql.query(
    `DELETE FROM "AlertMember" WHERE ("incidentId", key) IN (
       SELECT * FROM jsonb_to_recordset($1::jsonb) AS given ("incidentId" int8, key text))`,
    [JSON.stringify(members)],
  );
}

/** Preserves unprocessed acknowledgements. */
export async function writeIncidents(sql: Sql, rows: readonly IncidentColumns[]): Promise<void> {
  if (rows.length === 0) return;
  await sql.query(
    `INSERT INTO "AlertIncident"
     SELECT * FROM jsonb_populate_recordset(NULL::"AlertIncident", $1::jsonb)
     ON CONFLICT (id) DO UPDATE SET title = excluded.title, severity = excluded.severity,
       rank = excluded.rank, worst = excluded.worst, "openedAt" = excluded."openedAt",
       "closedAt" = excluded."closedAt", "isSettled" = excluded."isSettled",
       "joinedAt" = excluded."joinedAt", "waitingAt" = excluded."waitingAt",
       ack = CASE WHEN "AlertIncident"."ackAsked" IS NULL THEN excluded.ack ELSE "AlertIncident".ack END,
       standing = CASE WHEN "AlertIncident"."ackAsked" IS NULL THEN excluded.standing
         ELSE "AlertIncident".standing END,
       hold = excluded.hold, open = excluded.open, members = excluded.members,
       "nodeId" = excluded."nodeId", "nodeName" = excluded."nodeName", "check" = excluded."check"`,
    [JSON.stringify(rows)],
  );
}

/** Saves the channels' notification logs and recent message counts. */
export async function writeNotified(
  sql: Sql,
  { told, channels }: Pick<AlertEffects, 'told' | 'channels'>,
): Promise<void> {
  // `isUndelivered` is derived from the deliveries.
  const rows = told.map(({ lastMs, subjects, isUndelivered: _derived, ...row }) => {
    return { ...row, lastAt: new Date(lastMs).toISOString(), members: subjects };
  });
  if (rows.length > 0) {
    await sql.query(
      `INSERT INTO "AlertTold" SELECT * FROM jsonb_populate_recordset(NULL::"AlertTold", $1::jsonb)
       ON CONFLICT ("incidentId", "channelId") DO UPDATE SET messages = excluded.messages,
         "lastAt" = excluded."lastAt", "takenBy" = excluded."takenBy", members = excluded.members`,
      [JSON.stringify(rows)],
    );
    // Only earlier versions read this column, which holds the time of queueing.
    await sql.query(
      `UPDATE "AlertIncident" SET "toldAt" = told.at
       FROM (SELECT "incidentId", max("lastAt") AS at FROM "AlertTold"
             WHERE "incidentId" = ANY($1::int8[]) GROUP BY 1) AS told
       WHERE id = told."incidentId"`,
      [told.map(({ incidentId }) => BigInt(incidentId))],
    );
  }
  for (const { channelId, sentMs } of channels) {
    const sent = JSON.stringify(sentMs);
    await sql.query('UPDATE "AlertChannel" SET sent = $2::jsonb WHERE id = $1', [channelId, sent]);
  }
}

/** The stored suppression of each of these incidents that was never queued for a channel. */
export async function findUnnotified(sql: Sql, ids: readonly string[]) {
  const { rows } = await sql.query<{ incidentId: string; hold: Suppression }>(
    `SELECT DISTINCT ON ("incidentId") "incidentId"::text, hold FROM "AlertMember" member
     WHERE "incidentId" = ANY($1::int8[]) AND hold IS NOT NULL AND NOT EXISTS (
       SELECT FROM "AlertTold" told WHERE told."incidentId" = member."incidentId")
     ORDER BY "incidentId", rank`,
    [ids.map(BigInt)],
  );
  return rows;
}

export async function findIncidentTitle(sql: Sql, id: bigint) {
  const { rows } = await sql.query<{ title: string }>(
    'SELECT title FROM "AlertIncident" WHERE id = $1',
    [id],
  );
  return rows;
}

import { z } from 'zod';
import { type MemberChange, type SuspicionReport, suspicionReport } from '@/common/fleet/member';
import type { MemberEventView } from '@/common/fleet/membership-view';
import type { NameOf } from '@/common/fleet/suspicion-text';
import type { TimelineEntry } from '@/common/fleet/timeline';
import type { Database, Sql } from '@/server/db/database';
import { isRetained } from '@/server/platform/jobs/clock-reading-store';
import { CLUSTER_SUBJECT } from '@/server/platform/timeline/subjects';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';
import { REVOKED_NODES } from '../nodes/revoked-node-store';
import { memberEntry } from './member-entry';

interface Wanted {
  readonly nodeId?: string | undefined;
  readonly before?: string | undefined;
  readonly limit: number;
}

/** Membership events by time of receipt, newest first. */
export async function listMemberEvents(
  sql: Sql,
  { nodeId, before, limit }: Wanted,
): Promise<readonly MemberEventView[]> {
  const { rows } = await sql.query<Row>(
    `SELECT event.id, event."subjectId", event.name, event.zone, event.change, event.incarnation,
       event.at, event.detail, event.accusations,
       ARRAY(SELECT coalesce(node.name, left(witness, 8))
         FROM unnest(event.witnesses) WITH ORDINALITY AS reported(witness, place)
         LEFT JOIN "Node" node ON node.id = witness ORDER BY place) AS witnesses,
       (SELECT coalesce(jsonb_object_agg(node.id, node.name), '{}') FROM "Node" node
        WHERE node.id IN (SELECT jsonb_array_elements_text(
          jsonb_path_query_array(event.accusations, '$[*].accuser')
          || jsonb_path_query_array(event.accusations, '$[*].helpers[*]')))) AS names
     FROM "MemberEvent" event
     WHERE ($1::text IS NULL OR event."subjectId" = $1) AND ($2::int8 IS NULL OR event.id < $2)
     ORDER BY event.id DESC LIMIT $3`,
    [nodeId ?? null, before === undefined ? null : BigInt(before), limit],
  );
  return rows.map(viewOf);
}

interface Row {
  readonly id: bigint;
  readonly subjectId: string;
  readonly name: string;
  readonly zone: string;
  readonly change: MemberChange['change'];
  readonly incarnation: bigint;
  readonly at: Date;
  readonly detail: string;
  readonly accusations: unknown;
  readonly witnesses: readonly string[];
  readonly names: MemberEventView['names'];
}

const suspicions = z.array(suspicionReport).catch([]);

function viewOf({ id, subjectId, at, incarnation, ...row }: Row): MemberEventView {
  return {
    ...row,
    eventId: String(id),
    nodeId: subjectId,
    atMs: at.getTime(),
    incarnation: Number(incarnation),
    accusations: suspicions.parse(row.accusations),
  };
}

export const MEMBER_EVENTS_RETENTION_MS = 90 * 86_400_000;

/** Records changes and returns timeline entries for those that are new or gained witnesses. */
export type RecordMemberChanges = (
  sql: Sql,
  witnessId: string,
  changes: readonly MemberChange[],
) => Promise<readonly TimelineEntry[]>;

/**
 * Records each membership change once, by subject, incarnation and kind. Later reporters become
 * witnesses.
 */
export function createMemberRecorder(
  entries: Pick<TimelineStore, 'add' | 'reword'>,
): RecordMemberChanges {
  return async (sql, witnessId, changes) => {
    if (changes.length === 0) return [];
    const { rows } = await sql.query<Recorded>(RECORD, [
      witnessId,
      JSON.stringify(changes.map((change, place) => rowOf(change, place))),
    ]);
    const shown = rows.flatMap((row) => {
      const entry = memberEntry(row);
      return entry === undefined ? [] : [{ row, entry }];
    });
    if (shown.length === 0) return [];
    const { nameOf, isNode } = await namesOf(sql, rows);
    const described = shown.map(({ row, entry }) => ({
      row,
      kind: entry.kind,
      nodeId: isNode(row.subjectId) ? row.subjectId : null,
      text: entry.text(nameOf, isNode(row.subjectId)),
    }));
    const fresh = described.filter(({ row }) => row.timelineId === null);
    const added = await entries.add(
      sql,
      fresh.map(({ row, kind, nodeId, text }) => {
        return {
          atMs: row.at.getTime(),
          kind,
          nodeId,
          actor: 'agent',
          text,
          subject: CLUSTER_SUBJECT,
        };
      }),
    );
    await link(
      sql,
      fresh.map(({ row }) => row.id),
      added.map(({ id }) => id),
    );
    const known = described.filter(({ row }) => row.timelineId !== null);
    const reworded = await entries.reword(
      sql,
      known.map(({ row, text }) => ({ id: String(row.timelineId), text })),
    );
    return [...added, ...reworded];
  };
}

/** A row after the write. */
export interface Recorded {
  readonly id: bigint;
  readonly subjectId: string;
  readonly name: string;
  readonly zone: string;
  readonly change: MemberChange['change'];
  readonly at: Date;
  readonly detail: string;
  readonly accusations: readonly SuspicionReport[];
  readonly timelineId: bigint | null;
}

function rowOf({ id, accusations, atMs, ...change }: MemberChange, place: number) {
  return { ...change, place, subjectId: id, accusations, at: new Date(atMs).toISOString() };
}

async function link(sql: Sql, ids: readonly bigint[], timelineIds: readonly string[]) {
  await sql.query(
    `UPDATE "MemberEvent" event SET "timelineId" = reported.entry
     FROM unnest($1::int8[], $2::int8[]) AS reported(id, entry) WHERE event.id = reported.id`,
    [[...ids], timelineIds.map(BigInt)],
  );
}

/** The names of members that are nodes of this server. */
async function namesOf(sql: Sql, rows: readonly Recorded[]) {
  const ids = rows.flatMap(({ subjectId, accusations }) => [
    subjectId,
    ...accusations.flatMap(({ accuser, helpers }) => [accuser, ...helpers]),
  ]);
  const found = await sql.query<{ id: string; name: string }>(
    'SELECT id, name FROM "Node" WHERE id = ANY($1)',
    [[...new Set(ids)]],
  );
  const names = new Map(found.rows.map(({ id, name }) => [id, name]));
  const nameOf: NameOf = (id) => names.get(id) ?? id.slice(0, 8);
  return { nameOf, isNode: (id: string) => names.has(id) };
}

const WITNESSES_MAX = 16;

/**
 * Skips joins and returns of known members, which every starting agent reports, and failures of
 * revoked nodes, which older agents report. Merges the distinct suspicions of a change.
 */
const RECORD = `
  INSERT INTO "MemberEvent" AS event ("subjectId", name, zone, change, incarnation, at, detail,
    accusations, witnesses)
  SELECT "subjectId", name, zone, change, incarnation, at, detail, accusations, ARRAY[$1]
  FROM (
    SELECT DISTINCT ON ("subjectId", incarnation, change) *
    FROM jsonb_to_recordset($2::jsonb) AS reported(place int4, "subjectId" text, name text, zone text,
      change text, incarnation int8, at timestamptz, detail text, accusations jsonb)
    WHERE change NOT IN ('suspected', 'died') OR NOT EXISTS (
      SELECT FROM ${REVOKED_NODES} revoked WHERE revoked.id = "subjectId")
    ORDER BY "subjectId", incarnation, change, place
  ) reported
  WHERE change NOT IN ('joined', 'returned') OR coalesce((
    SELECT before.change IN ('died', 'left', 'forgotten') FROM "MemberEvent" before
    WHERE before."subjectId" = reported."subjectId"
      AND before.change IN ('joined', 'returned', 'died', 'left', 'forgotten')
    ORDER BY before.id DESC LIMIT 1), reported.change = 'joined')
  ORDER BY place
  ON CONFLICT ("subjectId", incarnation, change) DO UPDATE
  SET witnesses = event.witnesses || excluded.witnesses, accusations = (
    SELECT coalesce(jsonb_agg(one ORDER BY one -> 'atMs'), '[]') FROM (
      SELECT DISTINCT ON (one ->> 'accuser') one
      FROM jsonb_array_elements(event.accusations || excluded.accusations) AS one LIMIT 8
    ) AS each)
  WHERE cardinality(event.witnesses) < ${WITNESSES_MAX}
    AND NOT event.witnesses @> excluded.witnesses
  RETURNING id, "subjectId", name, zone, change, at, detail, accusations, "timelineId"`;

/** Deletes expired membership events. */
export async function expireMemberEvents(database: Database, beforeMs: number): Promise<void> {
  await database.query(
    `DELETE FROM "MemberEvent" WHERE at < $1 AND NOT ${isRetained('at', MEMBER_EVENTS_RETENTION_MS)}`,
    [new Date(beforeMs)],
  );
}

import { parseDifferences, remediationText } from '@/common/compliance/remediation-text';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import { eventSentence } from '@/common/fleet/event-sentence';
import {
  kindsOf,
  type TimelineEntry,
  type TimelineFilter,
  type TimelineKind,
} from '@/common/fleet/timeline';
import type { Database, Sql, SqlValue } from '@/server/db/database';
import { groupSetSql, ZONE_OF_NODE } from '@/server/db/node-sql';
import { isRetained } from '../jobs/clock-reading-store';
import { groupSubject, SUBJECT_SQL } from './subjects';

export interface NewEntry {
  readonly atMs: number;
  readonly kind: TimelineKind;
  readonly nodeId: string | null;
  readonly actor: string;
  readonly text: string;
  /** An additional lookup key besides the node; see `subjects.ts`. */
  readonly subject?: string;
  /** See `EventWords`. */
  readonly summary?: string;
  readonly detail?: string;
}

export interface TimelineQuery extends TimelineFilter {
  readonly before?: string | undefined;
  readonly limit: number;
}

/** Selects events on some nodes, or fleet-wide, within a period. */
export interface TimelineSpan {
  readonly kinds: readonly TimelineKind[];
  readonly nodeIds: readonly string[];
  readonly fromMs: number;
  readonly untilMs: number;
  readonly limit: number;
}

export interface EntryRow {
  readonly id: bigint;
  readonly at: Date;
  readonly kind: TimelineKind;
  readonly nodeId: string | null;
  readonly nodeName: string | null;
  readonly actor: string;
  readonly text: string;
  readonly subject: string;
  readonly summary: string;
  readonly detail: string;
}

export type TimelineStore = ReturnType<typeof createTimelineStore>;

/** Rows per statement, to limit how long the connection is held. */
const ROWS_AT_ONCE = 2_000;

/** Of "TimelineEntry" aliased as `entry`, joined with "Node" aliased as `node`. */
export const ENTRY_COLUMNS = `entry.id, entry.at, entry.kind, entry."nodeId", node.name AS "nodeName",
  entry.actor, entry.text, ${SUBJECT_SQL} AS subject, entry.summary, entry.detail`;

/** Stores the timeline, one row per entry. */
export function createTimelineStore(database: Database) {
  return { ...entryWrites, ...entryReads(database) };
}

const entryWrites = {
  /** Writes in the caller's transaction, atomically with the cause. */
  async add(sql: Sql, entries: readonly NewEntry[]): Promise<readonly TimelineEntry[]> {
    if (entries.length === 0) return [];
    const { rows } = await sql.query<EntryRow>(
      `WITH entry AS (
         INSERT INTO "TimelineEntry" (at, kind, "nodeId", actor, text, subject, summary, detail)
         SELECT * FROM unnest($1::timestamptz[], $2::text[], $3::text[], $4::text[], $5::text[],
           $6::text[], $7::text[], $8::text[])
         RETURNING *
       )
       SELECT ${ENTRY_COLUMNS} FROM entry LEFT JOIN "Node" node ON node.id = entry."nodeId"
       ORDER BY entry.id`,
      [
        entries.map(({ atMs }) => new Date(atMs)),
        entries.map(({ kind }) => kind),
        entries.map(({ nodeId }) => nodeId),
        entries.map(({ actor }) => actor),
        entries.map(({ text }) => text),
        entries.map(({ subject }) => subject ?? ''),
        entries.map(({ summary }) => summary ?? ''),
        entries.map(({ detail }) => detail ?? ''),
      ],
    );
    return rows.map(entryOf);
  },

  /** Updates the text of entries when more information arrives. */
  async reword(sql: Sql, words: readonly { readonly id: string; readonly text: string }[]) {
    if (words.length === 0) return [];
    const { rows } = await sql.query<EntryRow>(
      `WITH entry AS (
         UPDATE "TimelineEntry" earlier SET text = said.text
         FROM unnest($1::int8[], $2::text[]) AS said(id, text)
         WHERE earlier.id = said.id AND earlier.text <> said.text RETURNING earlier.*
       )
       SELECT ${ENTRY_COLUMNS} FROM entry LEFT JOIN "Node" node ON node.id = entry."nodeId"
       ORDER BY entry.id`,
      [words.map(({ id }) => BigInt(id)), words.map(({ text }) => text)],
    );
    return rows.map(entryOf);
  },
};

function entryReads(database: Database) {
  return {
    /** Newest first. An entry may arrive long after it happened, so order is by time, then by id. */
    async list({ before, limit, ...filter }: TimelineQuery): Promise<readonly TimelineEntry[]> {
      const values: SqlValue[] = [limit, before === undefined ? null : BigInt(before)];
      const { rows } = await database.query<EntryRow>(
        `SELECT ${ENTRY_COLUMNS} FROM "TimelineEntry" entry LEFT JOIN "Node" node ON node.id = entry."nodeId"
         WHERE ($2::int8 IS NULL
             OR (entry.at, entry.id) < (SELECT at, id FROM "TimelineEntry" WHERE id = $2))
           AND ${timelineFilterSql(filter, values)}
         ORDER BY entry.at DESC, entry.id DESC LIMIT $1`,
        values,
      );
      return rows.map(entryOf);
    },

    within: (span: TimelineSpan) => findWithin(database, span),

    /** A group's joins and leaves, newest first. */
    async ofGroup(group: string, limit: number): Promise<readonly TimelineEntry[]> {
      const { rows } = await database.query<EntryRow>(
        `SELECT ${ENTRY_COLUMNS} FROM "TimelineEntry" entry LEFT JOIN "Node" node ON node.id = entry."nodeId"
         WHERE entry.subject = $1 ORDER BY entry.at DESC, entry.id DESC LIMIT $2`,
        [groupSubject(group), limit],
      );
      return rows.map(entryOf);
    },

    /** By subject, the actor of its newest entry. */
    async actorsOf(subjects: readonly string[]): Promise<ReadonlyMap<string, string>> {
      const { rows } = await database.query<{ subject: string; actor: string }>(
        'SELECT subject, actor FROM "TimelineEntry" WHERE subject = ANY($1::text[]) ORDER BY at, id',
        [subjects],
      );
      return new Map(rows.map(({ subject, actor }) => [subject, actor]));
    },

    /** The existing entries among `ids`, oldest first. */
    async find(ids: readonly string[], filter: TimelineFilter = {}) {
      const values: SqlValue[] = [ids.map(BigInt)];
      const { rows } = await database.query<EntryRow>(
        `SELECT ${ENTRY_COLUMNS} FROM "TimelineEntry" entry LEFT JOIN "Node" node ON node.id = entry."nodeId"
         WHERE entry.id = ANY($1::int8[]) AND ${timelineFilterSql(filter, values)}
         ORDER BY entry.id`,
        values,
      );
      return rows.map(entryOf);
    },

    /** Entries written after `id`, oldest first, for a reconnecting page. */
    async since(id: string, filter: TimelineFilter, limit: number) {
      const values: SqlValue[] = [BigInt(id), limit];
      const { rows } = await database.query<EntryRow>(
        `SELECT ${ENTRY_COLUMNS} FROM "TimelineEntry" entry LEFT JOIN "Node" node ON node.id = entry."nodeId"
         WHERE entry.id > $1 AND ${timelineFilterSql(filter, values)}
         ORDER BY entry.id LIMIT $2`,
        values,
      );
      return rows.map(entryOf);
    },
  };
}

/** The latest entries of a period, oldest first. */
async function findWithin(
  sql: Sql,
  { kinds, nodeIds, fromMs, untilMs, limit }: TimelineSpan,
): Promise<readonly TimelineEntry[]> {
  const { rows } = await sql.query<EntryRow>(
    `SELECT ${ENTRY_COLUMNS} FROM "TimelineEntry" entry LEFT JOIN "Node" node ON node.id = entry."nodeId"
     WHERE entry.at BETWEEN $1 AND $2 AND entry.kind = ANY($3::text[])
       AND (entry."nodeId" IS NULL OR entry."nodeId" = ANY($4::text[]))
     ORDER BY entry.at DESC, entry.id DESC LIMIT $5`,
    [new Date(fromMs), new Date(untilMs), kinds, nodeIds, limit],
  );
  return rows.map(entryOf).reverse();
}

/** Allows a year-over-year comparison. */
export const ENTRIES_RETENTION_MS = 400 * 86_400_000;

/** Deletes expired timeline entries. */
export async function expireEntries(database: Database, beforeMs: number): Promise<void> {
  for (;;) {
    const { affected } = await database.query(
      `DELETE FROM "TimelineEntry" WHERE id IN (
         SELECT id FROM "TimelineEntry"
         WHERE at < $1 AND NOT ${isRetained('at', ENTRIES_RETENTION_MS)}
         ORDER BY at LIMIT $2)`,
      [new Date(beforeMs), ROWS_AT_ONCE],
    );
    if (affected < ROWS_AT_ONCE) return;
  }
}

export function entryOf({ id, at, summary, detail, ...row }: EntryRow): TimelineEntry {
  const sentence = eventSentence({ ...row, summary: summary || storedRemediation(row), detail });
  return { ...row, id: String(id), atMs: at.getTime(), sentence };
}

/** Up to version 0.4.0, a remediation was stored as the differences that it removed. */
function storedRemediation({ kind, text }: Pick<EntryRow, 'kind' | 'text'>): string {
  if (kind !== 'rule-fixed' && kind !== 'generator-wrote') return '';
  const differences = parseDifferences(/ is fixed: (.*)/s.exec(text)?.[1] ?? '');
  return differences.length === 0 ? '' : remediationText(differences);
}

export async function findLastEntryId(sql: Sql) {
  const { rows } = await sql.query<{ last: bigint | null }>(
    'SELECT max(id) AS last FROM "TimelineEntry"',
  );
  return rows;
}

/**
 * Conditions on "TimelineEntry" aliased as `entry`.
 * @param values the statement's parameters, to which new ones are appended
 * @throws {AppError} INVALID for an invalid group expression, with its position
 */
export function timelineFilterSql(filter: TimelineFilter, values: SqlValue[]): string {
  const { nodeId, about, topics = [], exceptKinds, group, zone, fromMs, untilMs } = filter;
  const value = (given: SqlValue) => `$${values.push(given)}`;
  const conditions = ['TRUE'];
  if (nodeId !== undefined) conditions.push(`entry."nodeId" = ${value(nodeId)}`);
  if (about !== undefined) conditions.push(`entry.subject = ${value(about)}`);
  if (topics.length > 0) conditions.push(`entry.kind = ANY(${value(kindsOf(topics))}::text[])`);
  if (exceptKinds !== undefined)
    conditions.push(`entry.kind <> ALL(${value(exceptKinds)}::text[])`);
  if (fromMs !== undefined) conditions.push(`entry.at >= ${value(new Date(fromMs))}`);
  if (untilMs !== undefined) conditions.push(`entry.at <= ${value(new Date(untilMs))}`);
  const ofNode: string[] = [];
  if (group !== undefined) ofNode.push(groupSetSql(readGroupSet(group), values));
  if (zone !== undefined) ofNode.push(`${ZONE_OF_NODE} = ${value(zone)}`);
  if (ofNode.length > 0) {
    conditions.push(`entry."nodeId" IN (SELECT id FROM "Node" WHERE ${ofNode.join(' AND ')})`);
  }
  return conditions.join(' AND ');
}

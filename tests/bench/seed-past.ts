import { type Random, seededRandom } from '@/common/base/random';
import {
  changesBetween,
  type SnapshotEntries,
  type SnapshotPart,
} from '@/common/fleet/node-snapshot';
import type { Database } from '@/server/db/database';
import {
  addSnapshots,
  type NewSnapshot,
  type Recorded,
  recordedAfter,
} from '@/server/history/snapshot-store';

const DAY_MS = 86_400_000;
const ROWS_AT_ONCE = 2_000;

interface Habit {
  readonly part: SnapshotPart;
  readonly keys: number;
  readonly texts: readonly string[];
  /** Change frequency, and the number of keys per change. */
  readonly perDay: number;
  readonly changed: number;
}

/** A busy server: four check changes a day and weekly updates. */
const HABITS: readonly Habit[] = [
  { part: 'node', keys: 8, texts: ['Debian 12', 'Debian 13'], perDay: 1 / 90, changed: 1 },
  { part: 'groups', keys: 12, texts: ['given', 'detected'], perDay: 1 / 30, changed: 1 },
  { part: 'checks', keys: 40, texts: ['ok', 'warning', 'critical'], perDay: 4, changed: 1 },
  { part: 'rules', keys: 100, texts: ['compliant', 'drifted'], perDay: 1 / 3, changed: 2 },
  { part: 'packages', keys: 500, texts: ['1.2.3-4', '1.2.4-1'], perDay: 1 / 7, changed: 8 },
  { part: 'files', keys: 25, texts: ['a'.repeat(64), 'b'.repeat(64)], perDay: 1 / 10, changed: 1 },
  { part: 'facts', keys: 300, texts: ['one', 'two', 'three'], perDay: 2, changed: 3 },
];

/**
 * Seeds the history of every node, as the recorder would write it.
 * @returns the row count
 */
export async function seedPast(database: Database, days: number, nowMs: number): Promise<number> {
  const random = seededRandom(7);
  const { rows: nodes } = await database.query<{ id: string }>('SELECT id FROM "Node"');
  let written = 0;
  for (const { id } of nodes) {
    const past = HABITS.flatMap((habit) => [...pastOf(id, habit, { days, nowMs, random })]);
    for (let start = 0; start < past.length; start += ROWS_AT_ONCE) {
      await addSnapshots(database, past.slice(start, start + ROWS_AT_ONCE));
    }
    written += past.length;
  }
  await seedEvents(database, days, nowMs);
  return written;
}

interface Time {
  readonly days: number;
  readonly nowMs: number;
  readonly random: Random;
}

/** One part of a node, from its first state to its last. */
function* pastOf(
  nodeId: string,
  habit: Habit,
  { days, nowMs, random }: Time,
): Generator<NewSnapshot> {
  const { part, perDay } = habit;
  let before: Recorded | undefined;
  for (let atMs = nowMs - days * DAY_MS; atMs < nowMs;) {
    const entries = next(habit, before?.entries, random.next);
    if (part === 'node') entries.set('name', nodeId).set('zone', 'default');
    const changes = changesBetween(before?.entries ?? new Map(), entries);
    const news = { nodeId, part, atMs, changes, entries, before };
    yield news;
    before = recordedAfter(news);
    atMs += 60_000 + Math.round((random.next() * 2 * DAY_MS) / perDay);
  }
}

function next(
  { part, keys, texts, changed }: Habit,
  before: SnapshotEntries | undefined,
  random: () => number,
): Map<string, string> {
  const keyOf = (at: number) =>
    part === 'rules' ? `linux.rules-${at % 9} rule ${at}` : `${part}.key-${at}`;
  const [first = ''] = texts;
  const initial = Array.from({ length: keys }, (_, at): [string, string] => [keyOf(at), first]);
  const entries = new Map(before ?? initial);
  for (let count = 0; before !== undefined && count < changed; count += 1) {
    const text = texts[Math.floor(random() * texts.length)] ?? first;
    entries.set(keyOf(Math.floor(random() * keys)), text);
  }
  return entries;
}

/** Seeds a daily node status and ten timeline entries a day. */
async function seedEvents(database: Database, days: number, nowMs: number): Promise<void> {
  const moment = `to_timestamp($1::float8 / 1000) - interval '1 day' * day`;
  await database.query(
    `INSERT INTO "NodeEvent" ("nodeId", at, state)
     SELECT id, ${moment}, CASE WHEN (day + ascii(right(id, 1))) % 9 = 0 THEN 'stale' ELSE 'live' END
     FROM "Node", generate_series(1, $2::int4) day`,
    [nowMs, days],
  );
  await database.query(
    `INSERT INTO "TimelineEntry" (at, kind, "nodeId", actor, text)
     SELECT ${moment} + interval '1 hour' * hour, CASE WHEN hour = 1 THEN 'rule-state' ELSE 'check-state' END,
       id, 'agent', 'check linux.disk is critical: 96 % used'
     FROM "Node", generate_series(1, $2::int4) day, generate_series(1, 10) hour`,
    [nowMs, days],
  );
  for (const table of ['NodePast', 'NodeEvent', 'TimelineEntry']) {
    await database.query(`VACUUM (ANALYZE) "${table}"`);
  }
}

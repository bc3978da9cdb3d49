import type { Clock } from '@/common/base/clock';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import { WALL_MS_MAX } from '@/common/base/moment';
import {
  changesBetween,
  type SnapshotEntries,
  type SnapshotPart,
} from '@/common/fleet/node-snapshot';
import type { Database, Sql } from '@/server/db/database';
import type { Claim } from '@/server/platform/jobs/claims';
import type { Bus } from '@/server/platform/live/bus';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';
import { hostEvents } from './host-events';
import { sampleProcesses } from './process-store';
import {
  findStamps,
  PRESENT,
  SNAPSHOT_SOURCES,
  type SnapshotSource,
  type Stamps,
} from './snapshot-source-queries';
import { addSnapshots, findSnapshots, type NewSnapshot } from './snapshot-store';

export interface SnapshotRecorderDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly log: Log;
  readonly entries: Pick<TimelineStore, 'add'>;
  readonly bus: Bus;
  /** Only the claim holder writes. */
  readonly claim: Claim;
}

/** The resolution of the history. */
const POLL_INTERVAL_MS = 60_000;

/**
 * Facts are the largest part and can change on every collector run, so each node's facts are
 * recorded once per this many rounds, and immediately for a new node.
 */
const FACTS_EVERY = 60;

/** Nodes per statement, to limit how long the connection is held. */
const NODES_AT_ONCE = 50;

/** Later than any row, including rows written while the clock was ahead. */
const LAST_MS = WALL_MS_MAX;

/**
 * Records node changes once a minute by comparing the database with the last snapshots. It is
 * independent of ingest, and a restart or failover costs only one longer round.
 */
export function startSnapshotRecorder(deps: SnapshotRecorderDeps): Job {
  const { clock, log, database, claim } = deps;
  const seen = new SeenStamps();
  let looks = 0;

  async function run(signal: AbortSignal): Promise<void> {
    const { state, full } = database.health();
    if (state !== 'open' || full) return;
    looks += 1;
    await sampleProcesses(database, clock.wallMs());
    for await (const stamps of allStamps(database)) {
      if (signal.aborted) return;
      await writeChanged(deps, seen, stamps, looks);
    }
  }

  const onError = (reason: string) => log.warn('failed to write a snapshot', { reason });
  return new Job({ clock, claim, pauseMs: POLL_INTERVAL_MS, run, onError }).start();
}

/** The stamps of all nodes, in batches. */
async function* allStamps(database: Database): AsyncGenerator<readonly Stamps[], void> {
  for (let after = ''; ;) {
    const stamps = await findStamps(database, after, NODES_AT_ONCE);
    yield stamps;
    const last = stamps.at(-1);
    if (last === undefined || stamps.length < NODES_AT_ONCE) return;
    after = last.id;
  }
}

async function writeChanged(
  deps: SnapshotRecorderDeps,
  seen: SeenStamps,
  stamps: readonly Stamps[],
  looks: number,
): Promise<void> {
  for (const source of SNAPSHOT_SOURCES) {
    const due = source === 'facts' ? stamps.filter(({ id }) => seen.isTurn(id, looks)) : stamps;
    await record(deps, source, seen.changed(due, source));
    seen.keep(due, source);
  }
}

/** Tracks which sources need reading. Initially empty, so everything is read. */
class SeenStamps {
  readonly #stamps = new Map<string, string>();

  changed(stamps: readonly Stamps[], source: SnapshotSource): readonly string[] {
    return stamps
      .filter((one) => this.#stamps.get(`${source} ${one.id}`) !== one[source])
      .map(({ id }) => id);
  }

  /** Whether a node's facts are due in this round. */
  isTurn(id: string, looks: number): boolean {
    const place = id.charCodeAt(0) * 32 + id.charCodeAt(1);
    return !this.#stamps.has(`facts ${id}`) || (place + looks) % FACTS_EVERY === 0;
  }

  keep(stamps: readonly Stamps[], source: SnapshotSource): void {
    for (const one of stamps) this.#stamps.set(`${source} ${one.id}`, one[source]);
  }
}

async function record(
  { database, claim, clock, entries: timeline, bus }: SnapshotRecorderDeps,
  source: SnapshotSource,
  nodeIds: readonly string[],
): Promise<void> {
  if (nodeIds.length === 0) return;
  const added = await database.transaction(async (sql) => {
    await claim.assertHeld(sql);
    const present = await PRESENT[source](sql, nodeIds);
    const byPart = new Map<SnapshotPart, Map<string, SnapshotEntries>>();
    for (const [nodeId, parts] of present) {
      for (const [part, entries] of parts) {
        const ofPart = byPart.get(part) ?? new Map<string, SnapshotEntries>();
        byPart.set(part, ofPart.set(nodeId, entries));
      }
    }
    const stored: NewSnapshot[] = [];
    for (const [part, now] of byPart) {
      const snapshots = await changesOf(sql, part, now, clock);
      await addSnapshots(sql, snapshots);
      stored.push(...snapshots);
    }
    return timeline.add(sql, await hostEvents(sql, stored));
  });
  for (const entry of added) bus.publish({ kind: 'timeline', entry });
}

async function changesOf(
  sql: Sql,
  part: SnapshotPart,
  now: ReadonlyMap<string, SnapshotEntries>,
  clock: Clock,
): Promise<readonly NewSnapshot[]> {
  const written = await findSnapshots(sql, part, LAST_MS, [...now.keys()]);
  return [...now].flatMap(([nodeId, entries]) => {
    const before = written.get(nodeId);
    const changes = changesBetween(before?.entries ?? new Map(), entries);
    if (Object.keys(changes).length === 0) return [];
    const atMs = Math.max(clock.wallMs(), (before?.lastMs ?? 0) + 1);
    return [{ nodeId, part, atMs, changes, entries, before }];
  });
}

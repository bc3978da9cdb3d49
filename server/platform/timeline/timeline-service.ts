import type { Clock } from '@/common/base/clock';
import type { TimelineEntry, TimelineFilter } from '@/common/fleet/timeline';
import type { Database } from '@/server/db/database';
import type { Bus } from '../live/bus';
import { CHANGE_KINDS, RUN_KINDS } from './change-kinds';
import type { NewEntry, TimelineQuery, TimelineStore } from './timeline-store';

export interface TimelineServiceDeps {
  readonly database: Database;
  readonly entries: TimelineStore;
  readonly bus: Bus;
  readonly clock: Clock;
}

export type TimelineService = ReturnType<typeof createTimelineService>;

interface ChangeQuery {
  /** Fleet-wide events are included too. */
  readonly nodeIds: readonly string[];
  readonly fromMs: number;
  readonly toMs: number;
}

/** More markers make a chart unreadable. */
const CHANGES_MAX = 200;

/** The batch size when a reconnecting page catches up. */
const MISSED_AT_ONCE = 500;

export function createTimelineService({ database, entries, bus, clock }: TimelineServiceDeps) {
  async function* missedSince(
    lastId: string | null,
    filter: TimelineFilter,
  ): AsyncGenerator<TimelineEntry> {
    let after = lastId !== null && /^\d{1,18}$/.test(lastId) ? lastId : undefined;
    while (after !== undefined) {
      const missed = await entries.since(after, filter, MISSED_AT_ONCE);
      yield* missed;
      after = missed.length < MISSED_AT_ONCE ? undefined : missed.at(-1)?.id;
    }
  }

  /** Filters in the database, which has the node's groups and zone and the entry's subject. */
  async function matching(
    arrived: readonly TimelineEntry[],
    { nodeId, ...more }: TimelineFilter,
  ): Promise<readonly TimelineEntry[]> {
    const own = arrived.filter((entry) => nodeId === undefined || entry.nodeId === nodeId);
    const isWhole = Object.values(more).every((wanted) => wanted === undefined);
    if (isWhole || own.length === 0) return own;
    return entries.find(
      own.map(({ id }) => id),
      more,
    );
  }

  return {
    list: (query: TimelineQuery) => entries.list(query),

    /**
     * Changes that may explain the nodes' charts, oldest first. Above the limit, the latest are
     * kept.
     */
    async changes({ nodeIds, fromMs, toMs }: ChangeQuery): Promise<readonly TimelineEntry[]> {
      // Queried separately, so that a frequent handler cannot crowd out a push.
      const found = await Promise.all(
        [CHANGE_KINDS, RUN_KINDS].map((kinds) =>
          entries.within({ kinds, nodeIds, fromMs, untilMs: toMs, limit: CHANGES_MAX }),
        ),
      );
      return found.flat().sort((a, b) => a.atMs - b.atMs);
    },

    /** Records and publishes a server observation or user action. */
    async record(entry: Omit<NewEntry, 'atMs'>): Promise<void> {
      const added = await database.transaction((sql) =>
        entries.add(sql, [{ ...entry, atMs: clock.wallMs() }]),
      );
      for (const written of added) bus.publish({ kind: 'timeline', entry: written });
    },

    /**
     * Streams new entries, starting with those after `lastId` if it is given.
     * @param lastId a `TimelineEntry.id`; invalid values are ignored
     */
    async *watch(
      filter: TimelineFilter,
      lastId: string | null,
      signal: AbortSignal | undefined,
    ): AsyncIterable<TimelineEntry> {
      using arriving = bus.follow('timeline', signal);
      const sent = new Set<string>();
      for await (const entry of missedSince(lastId, filter)) {
        sent.add(entry.id);
        yield entry;
      }
      for await (const events of arriving) {
        const arrived = events.map(({ entry }) => entry).filter(({ id }) => !sent.has(id));
        yield* await matching(arrived, filter);
      }
    },
  };
}

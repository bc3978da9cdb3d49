import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Database } from '@/server/db/database';
import { findLastEntryId, type TimelineStore } from '../timeline/timeline-store';
import type { Bus } from './bus';

export interface TimelineRelayDeps {
  readonly bus: Bus;
  readonly database: Database;
  readonly entries: Pick<TimelineStore, 'find' | 'since'>;
  readonly log: Log;
}

/** Recent IDs, remembered for deduplication. */
const SEEN_MAX = 2_000;
const MISSED_MAX = 1_000;

/** Publishes other servers' timeline entries on the local bus, without duplicates. */
export class TimelineRelay {
  readonly #deps: TimelineRelayDeps;
  readonly #seen = new Set<string>();
  /** Entries up to this ID were already published. */
  #floor: string;
  #announced: string[] = [];
  #reading: Promise<void> | undefined;

  static async start(deps: TimelineRelayDeps): Promise<TimelineRelay> {
    const rows = await findLastEntryId(deps.database);
    return new TimelineRelay(deps, String(rows[0]?.last ?? 0));
  }

  private constructor(deps: TimelineRelayDeps, floor: string) {
    this.#deps = deps;
    this.#floor = floor;
  }

  /** An entry that was published here. */
  saw(id: string): void {
    this.#seen.add(id);
    if (this.#seen.size <= SEEN_MAX) return;
    const [oldest = this.#floor] = this.#seen;
    this.#seen.delete(oldest);
    if (BigInt(oldest) > BigInt(this.#floor)) this.#floor = oldest;
  }

  /** An entry that was published on another server. */
  receive(id: string): void {
    this.#announced.push(id);
    this.#reading ??= this.#readAnnounced().finally(() => {
      this.#reading = undefined;
    });
  }

  /** Publishes missed entries. */
  async publishMissed(): Promise<void> {
    this.#deliver(await this.#deps.entries.since(this.#floor, {}, MISSED_MAX));
  }

  async #readAnnounced(): Promise<void> {
    const { entries, log } = this.#deps;
    while (this.#announced.length > 0) {
      const ids = this.#announced.splice(0, MISSED_MAX);
      try {
        this.#deliver(await entries.find(ids));
      } catch (error) {
        log.warn('failed to read the timeline of other servers', { reason: messageOf(error) });
      }
    }
  }

  #deliver(found: Awaited<ReturnType<TimelineStore['find']>>): void {
    for (const entry of found) {
      if (this.#seen.has(entry.id)) continue;
      this.saw(entry.id);
      this.#deps.bus.deliver({ kind: 'timeline', entry });
    }
  }
}

import {
  type ContainerLog,
  type LogEntry,
  logEntries,
  sinceQuery,
  tailQuery,
} from './container-log';
import type { ObservedStart } from './lost-start';
import { NameEvents } from './missed-containers';

interface Follower {
  readonly id: string;
  readonly startedMs: number;
  readonly stream: AbortController;
  readonly entries: LogEntry[];
  /** The first entry that it received. */
  first?: LogEntry | undefined;
  sizeBytes: number;
  /** It has every entry since the container's first. */
  isWhole: boolean;
  hasEnded: boolean;
  hasFailed: boolean;
}

const BYTES_MAX = 1_048_576;
const ENTRY_BYTES = 100;
const TAIL = 100;

/** Follows containers, because removing one deletes the lines that it wrote since the last run. */
export class LastOutput {
  readonly #followers = new Map<string, Follower>();
  readonly #events = new Map<string, NameEvents>();

  /** @param key a log alert */
  eventsOf(key: string): NameEvents {
    const events = this.#events.get(key) ?? new NameEvents();
    this.#events.set(key, events);
    return events;
  }

  /**
   * @param key a log alert
   * @param stamp the time up to which the log was read
   */
  follow(key: string, log: ContainerLog, stamp: string | undefined): void {
    const known = this.#followers.get(key);
    const isSameRun = known?.id === log.id && known.startedMs === log.startedMs;
    if (isSameRun && !(known.hasEnded && (log.isRunning || known.hasFailed))) return;
    known?.stream.abort();
    const follower: Follower = {
      ...{
        id: log.id,
        startedMs: log.startedMs,
        stream: new AbortController(),
        entries: [],
        sizeBytes: 0,
      },
      ...{ isWhole: true, hasEnded: false, hasFailed: false },
    };
    this.#followers.set(key, follower);
    void read(follower, log, stamp);
  }

  /** @returns `undefined` unless the container was followed to its end */
  of(key: string, id: string): Pick<Follower, 'entries' | 'isWhole'> | undefined {
    const follower = this.#followers.get(key);
    return follower?.id === id && !follower.hasFailed ? follower : undefined;
  }

  /** Also known if following failed, as a rotation can cause. */
  firstOf(key: string, id: string): LogEntry | undefined {
    const follower = this.#followers.get(key);
    const atStart = this.#events.get(key)?.firstOutput.of(id);
    return atStart ?? (follower?.id === id ? follower.first : undefined);
  }

  followedSince(key: string, id: string): ObservedStart['since'] {
    const follower = this.#followers.get(key);
    if (follower?.id === id && (!follower.hasEnded || follower.first !== undefined)) return 'empty';
    return this.#events.get(key)?.wasFollowing ? 'start' : 'never';
  }

  keepOnly(keys: readonly string[]): void {
    for (const [key, { stream }] of this.#followers) {
      if (keys.includes(key)) continue;
      stream.abort();
      this.#followers.delete(key);
    }
    for (const [key, events] of this.#events) {
      if (keys.includes(key)) continue;
      events.close();
      this.#events.delete(key);
    }
  }

  close(): void {
    this.keepOnly([]);
  }
}

async function read(
  follower: Follower,
  log: ContainerLog,
  stamp: string | undefined,
): Promise<void> {
  const { entries, stream } = follower;
  try {
    const query = log.needsSince ? sinceQuery(stamp) : await tailQuery(log, TAIL, stream.signal);
    for await (const entry of logEntries(log, `follow=1&${query}`, stream.signal)) {
      // Copied, because a part would keep its whole chunk in memory.
      entries.push({ ...entry, bytes: Buffer.from(entry.bytes) });
      follower.first ??= entries[0];
      follower.sizeBytes += entry.bytes.length + ENTRY_BYTES;
      if (follower.sizeBytes > BYTES_MAX) dropOlderHalf(follower);
    }
  } catch {
    follower.hasFailed = true;
  }
  follower.hasEnded = true;
}

function dropOlderHalf(follower: Follower): void {
  for (const { bytes } of follower.entries.splice(0, Math.ceil(follower.entries.length / 2)))
    follower.sizeBytes -= bytes.length + ENTRY_BYTES;
  follower.isWhole = false;
}

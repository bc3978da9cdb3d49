import { setTimeout as sleep } from 'node:timers/promises';
import {
  type ContainerLog,
  type LogEntry,
  logEntries,
  sinceQuery,
  tailQuery,
} from './container-log';
import type { ObservedStart } from './lost-start';
import { NameEvents } from './missed-containers';
import { type KeptOutput, PodmanLogFile, sizeLimitOf } from './podman-log-file';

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
  /** Settles when it has ended. */
  reading?: Promise<void>;
}

interface HeldFile {
  readonly id: string;
  readonly limitBytes: number;
  readonly file: PodmanLogFile | undefined;
}

const BYTES_MAX = 1_048_576;
const ENTRY_BYTES = 100;
const TAIL = 100;
/** How long the engine may take to send the rest of a removed container's output. */
const END_WAIT_MS = 3_000;

/** Follows containers, because removing one deletes the lines that it wrote since the last run. */
export class LastOutput {
  readonly #followers = new Map<string, Follower>();
  readonly #files = new Map<string, HeldFile>();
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
    follower.reading = read(follower, log, stamp);
  }

  /** Holds Podman's log file. Every run does so again, because the file may have been replaced. */
  async hold(key: string, log: ContainerLog, signal: AbortSignal): Promise<void> {
    if (log.path === '' || log.needsSince) return this.release(key);
    const known = this.#files.get(key);
    const limitBytes =
      (known?.id === log.id && known.limitBytes) || (await sizeLimitOf(log, signal));
    const file = await PodmanLogFile.hold(log, limitBytes);
    this.release(key);
    this.#files.set(key, { id: log.id, limitBytes, file });
  }

  /** Frees the disk space of a deleted file. */
  release(key: string): void {
    this.#files.get(key)?.file?.close();
    this.#files.delete(key);
  }

  /**
   * @param stamp the time up to which the log was read
   * @returns the last entries of a removed container, and whether they are known to reach its end
   */
  async of(
    key: string,
    id: string,
    stamp: string | undefined,
  ): Promise<KeptOutput & { readonly hasEnd: boolean }> {
    const follower = this.#followers.get(key);
    const held = this.#files.get(key);
    const isFile = held?.id === id;
    if (follower?.id === id && !isFile) await waitForEnd(follower);
    const followed = follower?.id === id && !follower.hasFailed ? follower : undefined;
    const stored = isFile ? await held.file?.tail(BYTES_MAX, stamp) : undefined;
    // A limit in Podman's own configuration can also replace the file.
    const isCurrent = stored !== undefined && lastSecondOf(stored) >= lastSecondOf(followed);
    if (isCurrent) return { ...stored, hasEnd: true };
    const { entries = [], isWhole = false } = followed ?? {};
    return { entries, isWhole, hasEnd: followed?.hasEnded === true && !isFile };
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
    for (const key of this.#files.keys()) if (!keys.includes(key)) this.release(key);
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

async function waitForEnd({ reading }: Follower): Promise<void> {
  const timer = new AbortController();
  await Promise.race([reading, sleep(END_WAIT_MS, undefined, { signal: timer.signal })]);
  timer.abort();
}

function lastSecondOf(output: KeptOutput | undefined): number {
  return Math.floor(Date.parse(output?.entries.at(-1)?.stamp ?? '') / 1_000) || 0;
}

function dropOlderHalf(follower: Follower): void {
  for (const { bytes } of follower.entries.splice(0, Math.ceil(follower.entries.length / 2)))
    follower.sizeBytes -= bytes.length + ENTRY_BYTES;
  follower.isWhole = false;
}

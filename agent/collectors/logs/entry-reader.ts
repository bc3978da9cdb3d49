import { createHash } from 'node:crypto';
import { z } from 'zod';
import type { LogEntry } from './container-log';
import { LineSplitter } from './line-splitter';
import type { LogLine, OnLine } from './log-reading';

/** A place in a container's log. Times are neither unique nor ordered, so it names an entry. */
export const entryPosition = z.object({
  /** The last entry that was read, and which of the identical ones it is. Absent at the start. */
  last: z.object({ stamp: z.string(), hash: z.string(), count: z.number() }).optional(),
  /** Until an entry was read: the time at which reading began, if not at the start. */
  since: z.string().optional(),
  /** For each stream, its unfinished line in Base64. */
  unfinished: z.array(z.string()).optional(),
});

export type EntryPosition = z.output<typeof entryPosition>;

type Entries = AsyncIterable<LogEntry> | Iterable<LogEntry>;

const UNFINISHED_BYTES_MAX = 65_536;
const COUNTS_MAX = 200_000;

/** Delivers the lines that follow a position, and advances it. */
export class EntryReader {
  /** It stopped because the receiver had no time left. */
  isBehind = false;
  #last: EntryPosition['last'];
  readonly #onLine: OnLine;
  readonly #streams: { readonly splitter: LineSplitter; delivered: LogLine | undefined }[];

  constructor({ last, unfinished = [] }: EntryPosition, onLine: OnLine) {
    this.#last = last;
    this.#onLine = onLine;
    this.#streams = [0, 1].map((stream) => {
      const splitter = new LineSplitter();
      const bytes = Buffer.from(unfinished[stream] ?? '', 'base64');
      Array.from(splitter.lines(bytes));
      return { splitter, delivered: bytes.length > 0 ? splitter.unterminated(bytes) : undefined };
    });
  }

  /**
   * @param isWhole the entries include all that have the position's time
   * @returns false, with nothing delivered, if the position is not among the entries
   */
  async readAfter(entries: Entries, isWhole: boolean): Promise<boolean> {
    const wanted = this.#last;
    const counter = new EntryCounter();
    let isFound = wanted === undefined;
    let isCountable = isWhole;
    for await (const entry of entries) {
      if (isFound) {
        if (!this.#deliver(entry, counter)) break;
      } else if (entry.stamp !== wanted?.stamp) isCountable = true;
      else if (!isCountable) return false;
      else {
        const { hash, count } = counter.add(entry);
        isFound = hash === wanted.hash && count === wanted.count;
      }
    }
    return isFound;
  }

  /** For a log that no longer has the position. */
  async readNewer(entries: Entries): Promise<void> {
    const lastMs = Date.parse(this.#last?.stamp ?? '');
    const counter = new EntryCounter();
    this.#last = undefined;
    for await (const entry of entries) {
      if (Date.parse(entry.stamp) < lastMs) this.#last = counter.add(entry);
      else if (!this.#deliver(entry, counter)) break;
    }
  }

  /** Also searches unfinished lines, which the next run does not count again. */
  finish(): EntryPosition {
    const unfinished = this.#streams.map(({ splitter, delivered }) => {
      if (splitter.rest.length === 0) return '';
      const line = splitter.unterminated(splitter.rest);
      if (line.text !== delivered?.text)
        this.#onLine(line.text, { ...line, ...(delivered && { delivered }) });
      return splitter.rest.subarray(-UNFINISHED_BYTES_MAX).toString('base64');
    });
    return { last: this.#last, unfinished: unfinished.some(Boolean) ? unfinished : undefined };
  }

  #deliver(entry: LogEntry, counter: EntryCounter): boolean {
    const stream = this.#streams[entry.stream];
    this.#last = counter.add(entry);
    for (const line of stream?.splitter.lines(entry.bytes) ?? []) {
      const { delivered } = stream ?? {};
      if (stream) stream.delivered = undefined;
      if (!this.#onLine(line.text, delivered ? { ...line, delivered } : line)) this.isBehind = true;
    }
    return !this.isBehind;
  }
}

/** Numbers identical entries of the same time. */
class EntryCounter {
  #stamp = '';
  readonly #counts = new Map<string, number>();

  add({ stream, stamp, bytes }: LogEntry): NonNullable<EntryPosition['last']> {
    if (stamp !== this.#stamp || this.#counts.size > COUNTS_MAX) this.#counts.clear();
    this.#stamp = stamp;
    const hash = `${stream}${createHash('sha256').update(bytes).digest('base64').slice(0, 16)}`;
    const count = (this.#counts.get(hash) ?? 0) + 1;
    this.#counts.set(hash, count);
    return { stamp, hash, count };
  }
}

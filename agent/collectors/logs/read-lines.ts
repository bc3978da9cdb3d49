import { messageOf } from '@/common/base/errors';
import { placeOf, type TrackedFile } from './file-cursor';
import { LineSplitter } from './line-splitter';
import { type LogFile, MARK_BYTES, positionOf } from './log-file';
import { isCompressed } from './log-names';
import {
  addFlood,
  addGap,
  type FileReadOptions,
  type LogLine,
  type LogReading,
  RUNS_BEHIND_MAX,
} from './log-reading';

/**
 * Delivers the lines after a file's position, and returns the new position.
 * @param isRotated its last line is not expected to be completed
 */
export async function readLines(
  file: LogFile,
  tracked: TrackedFile,
  isRotated: boolean,
  options: FileReadOptions,
): Promise<TrackedFile> {
  const { reading, complete } = options;
  const isArchive = isCompressed(file.path);
  const end = await file.end();
  const { offset, isSkipped } = await firstOffset(file, tracked, end, options);
  const openBytes = isSkipped ? 0 : (tracked.openBytes ?? 0);
  const splitter = new LineSplitter(tracked.encoding, isSkipped);
  const reader = new Reader(splitter, offset - openBytes, openBytes, options);
  try {
    await reader.read(file, end);
  } catch (error) {
    if (!isArchive) throw error;
    addGap(reading, `Cannot decompress ${file.path}: ${messageOf(error)}. Use delaycompress.`);
  }
  const isOverdue = isRotated || (tracked.progress === 'partial' && !reader.hasLine);
  const position = reader.finish(complete !== undefined && isOverdue);
  const { encoding } = splitter;
  // Without a complete line, the file keeps the mark that identifies it.
  const advance = position.offset > 0 ? { ...position, isUnstarted: undefined } : {};
  const next = { ...tracked, ...placeOf(file), ...advance, progress: position.progress, encoding };
  return isArchive && reading.isBehind ? withRunBehind(next, reading) : next;
}

/** Each run decompresses an archive from its start, so a long one is abandoned. */
function withRunBehind(archive: TrackedFile, reading: LogReading): TrackedFile {
  const runsBehind = (archive.runsBehind ?? 0) + 1;
  if (runsBehind < RUNS_BEHIND_MAX) return { ...archive, runsBehind };
  addFlood(reading, archive.path);
  return { ...archive, progress: 'done' };
}

/** Skips the part of a backlog that is beyond the limit. */
async function firstOffset(
  file: LogFile,
  tracked: TrackedFile,
  end: number,
  { reading, backlogBytesMax }: FileReadOptions,
): Promise<{ offset: number; isSkipped: boolean }> {
  const unread = tracked.offset === 0 || tracked.isUnstarted ? await file.start() : tracked.offset;
  const excess = end - backlogBytesMax - unread;
  if (excess <= 0 || isCompressed(file.path)) return { offset: unread, isSkipped: false };
  // An even number keeps UTF-16 aligned.
  const skipped = excess + (excess % 2);
  addFlood(reading, file.path);
  reading.skippedBytes += skipped;
  return { offset: unread + skipped, isSkipped: true };
}

/** Hashes the bytes that it read, because the file may be truncated before they are read again. */
class Reader {
  hasLine = false;
  readonly #splitter: LineSplitter;
  readonly #start: number;
  readonly #options: FileReadOptions;
  /** Bytes of the first line that an earlier run delivered. */
  readonly #openBytes: number;
  /** The last bytes read, which end at the offset `#end`. */
  #recent: Buffer = Buffer.alloc(0);
  #end: number;

  constructor(splitter: LineSplitter, start: number, openBytes: number, options: FileReadOptions) {
    this.#splitter = splitter;
    this.#start = start;
    this.#openBytes = openBytes;
    this.#options = options;
    this.#end = Math.max(0, start - MARK_BYTES);
  }

  async read(file: LogFile, end: number): Promise<void> {
    const { reading } = this.#options;
    for await (const chunk of file.chunks(this.#end, end)) {
      const kept = this.#recent.subarray(-(MARK_BYTES + this.#splitter.rest.length));
      const fresh = chunk.subarray(Math.max(0, this.#start - this.#end));
      this.#recent = Buffer.concat([kept, chunk]);
      this.#end += chunk.length;
      for (const line of this.#splitter.lines(fresh)) {
        reading.isBehind = !this.#deliver(line) && this.#offset < end;
        if (reading.isBehind) return;
      }
    }
  }

  /** @param isOverdue deliver the line that has no line break */
  finish(isOverdue: boolean): Pick<TrackedFile, 'offset' | 'mark' | 'openBytes' | 'progress'> {
    const { isBehind } = this.#options.reading;
    const { rest } = this.#splitter;
    const open = this.hasLine ? 0 : Math.max(0, this.#start + this.#openBytes - this.#offset);
    const isPending = !isBehind && rest.subarray(open).some((byte) => byte !== 0);
    if (isPending && isOverdue) this.#deliver(this.#splitter.unterminated(rest));
    const openBytes = isPending && isOverdue ? rest.length : open;
    const offset = this.#offset + openBytes;
    const progress = isPending && !isOverdue ? 'partial' : 'done';
    return {
      ...positionOf(offset, this.#bytes(offset - MARK_BYTES, offset)),
      openBytes: openBytes || undefined,
      progress: isBehind ? 'unread' : progress,
    };
  }

  get #offset(): number {
    return this.#start + this.#splitter.consumedBytes;
  }

  #deliver(line: LogLine): boolean {
    const isContinued = !this.hasLine && this.#openBytes > 0;
    this.hasLine = true;
    if (!isContinued) return this.#options.onLine(line.text, line);
    const beginning = this.#bytes(this.#start, this.#start + this.#openBytes);
    const delivered = this.#splitter.unterminated(beginning);
    return this.#options.onLine(line.text, { ...line, delivered });
  }

  #bytes(from: number, to: number): Buffer {
    const base = this.#end - this.#recent.length;
    return this.#recent.subarray(Math.max(0, from - base), Math.max(0, to - base));
  }
}

import type { FileGuard } from '@/agent/platform/private-files';
import { messageOf } from '@/common/base/errors';
import { type Host, HostFileError } from '../host';

/** Only this much of a line is read. */
export const LINE_BYTES_MAX = 1_048_576;
/** After this many runs, the rest of a flood is skipped. */
export const RUNS_BEHIND_MAX = 6;

export interface LogLine {
  readonly text: string;
  /** It is not Unicode, and `text` has one character for each byte. */
  readonly isLegacy?: boolean;
  /** It is longer than `LINE_BYTES_MAX`. */
  readonly isCut?: boolean;
  /** Its beginning, which an earlier run delivered before the line was complete. */
  readonly delivered?: LogLine;
}

/** Receives a line, and returns false to leave the following ones for the next run. */
export type OnLine = (text: string, line: LogLine) => boolean;

/** What one run could not read. */
export interface LogReading {
  /** Times that lines were or may have been missed. */
  gaps: number;
  /** The cause of the last gap, and its fix. */
  gap: string;
  skippedBytes: number;
  longLines: number;
  /** Lines remain for the next run. */
  isBehind: boolean;
  /** The name, before any rotation, of the file whose lines are being delivered. */
  file?: string;
  /** Why a file cannot be read now. Its position is kept. */
  problem: string;
}

/** What is needed to miss no line. A sample ignores archives and unterminated lines. */
export interface CompleteRead {
  readonly host: Pick<Host, 'exists' | 'streamOutput' | 'wallMs' | 'steadyMs'>;
  /** Ends decompression. */
  readonly signal: AbortSignal;
  readonly guard?: FileGuard | undefined;
  /** A file that is overwritten is no gap. */
  readonly allowsTruncation?: boolean;
}

export interface FileReadOptions {
  /** Older unread bytes are skipped and counted. */
  readonly backlogBytesMax: number;
  readonly onLine: OnLine;
  /** Updated with what could not be read. */
  readonly reading: LogReading;
  readonly complete?: CompleteRead;
}

export function newReading(): LogReading {
  return { gaps: 0, gap: '', skippedBytes: 0, longLines: 0, isBehind: false, problem: '' };
}

export function addGap(reading: LogReading, cause: string): void {
  reading.gaps += 1;
  reading.gap = cause;
}

export function addFlood(reading: LogReading, source: string): void {
  addGap(
    reading,
    `Lines of ${source} were skipped because it grew too fast. Simplify the pattern or log less.`,
  );
}

export function addLongLine(reading: LogReading, source: string): void {
  reading.longLines += 1;
  addGap(
    reading,
    `A line of ${source} was too long to search in full. Simplify the pattern or shorten the lines.`,
  );
}

export function problemText(error: unknown): string {
  const fix = error instanceof HostFileError ? '. Use a regular file that the agent can read.' : '';
  return `${messageOf(error)}${fix}`;
}

import { z } from 'zod';
import type { Host } from '../host';
import { LineSplitter } from './line-splitter';
import {
  addFlood,
  addGap,
  addLongLine,
  type LogReading,
  type OnLine,
  RUNS_BEHIND_MAX,
} from './log-reading';

export const journalCursor = z.object({
  position: z.string(),
  /** Consecutive runs that did not reach the end. */
  runsBehind: z.number(),
  hasEntries: z.boolean(),
});

type JournalCursor = z.output<typeof journalCursor>;

interface JournalOptions {
  readonly host: Host;
  readonly signal: AbortSignal;
  readonly onLine: OnLine;
  readonly reading: LogReading;
  /** When the journal was last read. */
  readonly readMs: number;
}

interface Entry {
  readonly position: string;
  readonly message: string;
  readonly atMs: number;
  /** journald's report that it dropped messages of the unit. */
  readonly isSuppression: boolean;
}

/** After a longer pause, the journal may have deleted entries that were not read. */
const PAUSE_MS = 60_000;

/**
 * Reads the new journal messages of a unit.
 * @param cursor `undefined` to start at the end
 * @throws {Error} if the journal cannot be read
 */
export async function followJournal(
  unit: string,
  cursor: JournalCursor | undefined,
  options: JournalOptions,
): Promise<JournalCursor> {
  const { onLine, reading } = options;
  if (cursor === undefined) return endOf(unit, options);
  if (cursor.runsBehind >= RUNS_BEHIND_MAX) {
    addFlood(reading, unit);
    return endOf(unit, options);
  }
  if (await hasLostEntries(cursor, options))
    addGap(
      reading,
      `The journal deleted entries of ${unit} before they were searched. Raise SystemMaxUse in journald.conf.`,
    );
  let { position, hasEntries } = cursor;
  // --after-cursor drops the first match if the cursor's own entry is gone or of another unit.
  for await (const entry of entries([`--unit=${unit}`, `--cursor=${position}`], options)) {
    if (entry.position === cursor.position) continue;
    position = entry.position;
    hasEntries = true;
    if (entry.isSuppression)
      addGap(
        reading,
        `journald dropped messages of ${unit}. Log less, or raise LogRateLimitBurst in the unit.`,
      );
    reading.isBehind = !onLine(entry.message, { text: entry.message });
    if (reading.isBehind) break;
  }
  return { position, hasEntries, runsBehind: reading.isBehind ? cursor.runsBehind + 1 : 0 };
}

/** Whether the oldest entry is newer than the last run. A volatile journal restarts at each boot. */
async function hasLostEntries(
  { position }: JournalCursor,
  options: JournalOptions,
): Promise<boolean> {
  if (options.host.wallMs() - options.readMs < PAUSE_MS) return false;
  const bootOf = (cursor: string): string | undefined => /;b=(\w+)/.exec(cursor)?.[1];
  for await (const oldest of entries(['--system'], options))
    return oldest.atMs > options.readMs && bootOf(oldest.position) === bootOf(position);
  return false;
}

async function endOf(unit: string, options: JournalOptions): Promise<JournalCursor> {
  for (const filter of [[`--unit=${unit}`], ['--system']]) {
    for await (const { position } of entries([...filter, '--lines=1'], options))
      return { position, runsBehind: 0, hasEntries: !filter.includes('--system') };
  }
  throw new Error('Cannot read the journal. Start systemd-journald and run the agent as root');
}

async function* entries(
  filter: readonly string[],
  { host, signal, reading }: JournalOptions,
): AsyncGenerator<Entry> {
  const program = ['/usr/bin/journalctl', '/bin/journalctl'].find((path) => host.exists(path));
  if (program === undefined || host.streamOutput === undefined)
    throw new Error('journalctl not found. Use the path of a log file as the source');
  const words = [
    program,
    '--quiet',
    '--all',
    '--output=json',
    '--output-fields=MESSAGE,N_DROPPED',
    ...filter,
  ];
  const splitter = new LineSplitter();
  for await (const chunk of host.streamOutput(words, signal)) {
    for (const { text, isCut } of splitter.lines(Buffer.from(chunk))) {
      if (!isCut) yield parseEntry(text);
      else if (!filter.includes('--system')) addLongLine(reading, 'the journal');
    }
  }
}

/** A message with control characters, such as colours, is an array of bytes. */
function parseEntry(json: string): Entry {
  try {
    const entry = JSON.parse(json);
    const { __CURSOR: position, MESSAGE: message } = entry;
    const isBytes = typeof message?.[0] === 'number';
    return {
      position: String(position),
      message: String(isBytes ? Buffer.from(message) : (message ?? '')),
      atMs: Number(entry.__REALTIME_TIMESTAMP) / 1_000,
      isSuppression: entry.N_DROPPED !== undefined,
    };
  } catch {
    // The parser's error quotes the log.
    throw new Error('journalctl returned invalid JSON. Run journalctl --verify');
  }
}

import { z } from 'zod';
import type { Host } from '../host';
import { LINE_BYTES_MAX, LineSplitter, type LogReading, type OnLine } from './log-reading';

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
}

interface Entry {
  readonly position: string;
  readonly message: string;
}

/** journald splits output at 48 KiB, and JSON needs up to four bytes for each. */
const ENTRY_BYTES_MAX = 1_048_576;
/** After this many runs, the rest of a flood is skipped. */
const RUNS_BEHIND_MAX = 6;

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
  if (cursor === undefined || cursor.runsBehind >= RUNS_BEHIND_MAX) {
    reading.gaps += Number(cursor !== undefined);
    return endOf(unit, options);
  }
  let { position, hasEntries } = cursor;
  // --after-cursor drops the first match if the cursor's own entry is gone or of another unit.
  for await (const entry of entries([`--unit=${unit}`, `--cursor=${position}`], options)) {
    if (entry.position === cursor.position) continue;
    position = entry.position;
    hasEntries = true;
    reading.longLines += Number(entry.message.length > LINE_BYTES_MAX);
    reading.isBehind = !onLine(entry.message.slice(0, LINE_BYTES_MAX));
    if (reading.isBehind) break;
  }
  return { position, hasEntries, runsBehind: reading.isBehind ? cursor.runsBehind + 1 : 0 };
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
    '--output-fields=MESSAGE',
    ...filter,
  ];
  const splitter = new LineSplitter(ENTRY_BYTES_MAX);
  for await (const chunk of host.streamOutput(words, signal)) {
    for (const { text, sizeBytes } of splitter.lines(Buffer.from(chunk))) {
      if (sizeBytes > ENTRY_BYTES_MAX) reading.longLines += 1;
      else yield parseEntry(text);
    }
  }
}

/** A message with control characters, such as colours, is an array of bytes. */
function parseEntry(json: string): Entry {
  try {
    const { __CURSOR: position, MESSAGE: message } = JSON.parse(json);
    const isBytes = typeof message?.[0] === 'number';
    return {
      position: String(position),
      message: String(isBytes ? Buffer.from(message) : (message ?? '')),
    };
  } catch {
    // The parser's error quotes the log.
    throw new Error('journalctl returned invalid JSON. Run journalctl --verify');
  }
}

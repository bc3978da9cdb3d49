import type { Host } from '@/agent/collectors/host';
import { LineSplitter } from '@/agent/collectors/logs/line-splitter';
import { MINUTE_MS } from '@/common/base/duration';
import { parseJson } from '@/common/base/json';
import { withoutColours } from '@/common/monitoring/colour-codes';
import { perHost } from '../per-host';
import { isErrorLine } from './error-line';

/** A rate needs only a sample, so a run reads the newest entries of a busy journal. */
const ENTRIES_MAX = 1_000;
/** A burst that fills the sample is not extrapolated from less than this. */
const SPAN_MS_MIN = 10_000;
const DIRECTORIES = ['/var/log/journal', '/run/log/journal'];

const lastWrite = perHost(() => ({ mark: '' }));

/**
 * Errors per minute of each unit that has logged any within the last `spanMs`.
 * @throws {Error} if the journal cannot be read
 */
export async function journalErrors(
  host: Host,
  spanMs: number,
  signal: AbortSignal,
): Promise<Map<string, number>> {
  const mark = writeMarkOf(host);
  if (mark !== '' && mark === lastWrite(host).mark) return new Map();
  const nowMs = host.sinceBootMs?.() ?? 0;
  const counts = new Map<string, number>();
  let [entries, oldestMs] = [0, nowMs];
  for await (const { unit, atMs, isError } of newestEntries(host, spanMs, signal)) {
    // After the clock was set back, `--since` also selects older entries.
    if (atMs < nowMs - spanMs) break;
    entries += 1;
    oldestMs = Math.min(oldestMs, atMs);
    if (isError) counts.set(unit, (counts.get(unit) ?? 0) + 1);
  }
  lastWrite(host).mark = mark;
  const coveredMs = entries < ENTRIES_MAX ? spanMs : Math.max(SPAN_MS_MIN, nowMs - oldestMs);
  return new Map([...counts].map(([unit, count]) => [unit, (count * MINUTE_MS) / coveredMs]));
}

/** Changes when journald writes to one of its active files, whose names have no `@`. */
function writeMarkOf(host: Host): string {
  const machine = host.tryText('/etc/machine-id')?.trim();
  return DIRECTORIES.flatMap((directory) =>
    host
      .list(`${directory}/${machine}`)
      .filter((name) => !name.includes('@'))
      .map((name) => host.modifiedMs(`${directory}/${machine}/${name}`)),
  ).join(' ');
}

interface Entry {
  readonly unit: string;
  /** Since boot. */
  readonly atMs: number;
  readonly isError: boolean;
}

async function* newestEntries(
  host: Host,
  spanMs: number,
  signal: AbortSignal,
): AsyncGenerator<Entry> {
  const program = ['/usr/bin/journalctl', '/bin/journalctl'].find((path) => host.exists(path));
  if (program === undefined || host.streamOutput === undefined)
    throw new Error('journalctl not found');
  const words = [
    ...[program, '--quiet', '--boot', '--reverse', `--lines=${ENTRIES_MAX}`],
    `--since=-${Math.ceil(spanMs / 1_000)}s`,
    ...['--output=json', '--output-fields=MESSAGE,PRIORITY,_SYSTEMD_UNIT'],
  ];
  const splitter = new LineSplitter();
  for await (const chunk of host.streamOutput(words, signal))
    for (const { text } of splitter.lines(Buffer.from(chunk))) yield parseEntry(text);
}

/** A message with control characters is an array of bytes, and one over 4 KiB is null. */
function parseEntry(json: string): Entry {
  const { MESSAGE, PRIORITY, _SYSTEMD_UNIT, __MONOTONIC_TIMESTAMP } = Object(parseJson(json));
  const isBytes = typeof MESSAGE?.[0] === 'number';
  const message = isBytes ? withoutColours(String(Buffer.from(MESSAGE))) : String(MESSAGE ?? '');
  return {
    unit: String(_SYSTEMD_UNIT ?? ''),
    atMs: Number(__MONOTONIC_TIMESTAMP ?? Number.POSITIVE_INFINITY) / 1_000,
    isError: isErrorLine(message, Number(PRIORITY)),
  };
}

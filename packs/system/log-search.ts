import { z } from 'zod';
import type { CollectContext } from '@/agent/collectors/define-collector';
import { HostFileError } from '@/agent/collectors/host';
import { fileCursor, followFile } from '@/agent/collectors/logs/follow-file';
import { followJournal, journalCursor } from '@/agent/collectors/logs/follow-journal';
import { type LogReading, newReading, type OnLine } from '@/agent/collectors/logs/log-reading';
import { DAY_MS, formatDuration, parseConfiguredDuration } from '@/common/base/duration';
import { messageOf } from '@/common/base/errors';
import { logMatcher } from '@/common/monitoring/log-matcher';
import type { LogWatch } from '@/common/monitoring/watch';
import { UNIT_NOT_FOUND, unitStatuses } from './running-status';

export const logSearch = z.object({
  source: z.string(),
  /** The patterns that the matches were counted with. */
  filter: z.string(),
  readMs: z.number(),
  file: fileCursor.optional(),
  journal: journalCursor.optional(),
  /** Oldest first. */
  matches: z.array(z.object({ atMs: z.number(), count: z.number() })),
  isBehind: z.boolean().optional(),
  lastGapMs: z.number().optional(),
  totals: z.object({ gaps: z.number(), skipped_bytes: z.number(), long_lines: z.number() }),
});

/** The saved progress of one log alert. */
export type LogSearch = z.output<typeof logSearch>;

interface SearchTask {
  readonly check: string;
  readonly watch: LogWatch;
  /** Updated in place. */
  readonly search: LogSearch;
  readonly budgetMs: number;
}

const BACKLOG_BYTES_MAX = 64 * 2 ** 20;
/** Matches are counted in this many slices of the window. */
const SLICES = 100;
const EVIDENCE_LINES = 5;

/** Continues a saved search, unless its lines are from another source or over a day old. */
export function resumeSearch(
  saved: LogSearch | undefined,
  { source, pattern, exclude, ignore_case }: LogWatch,
  wallMs: number,
): LogSearch {
  const filter = JSON.stringify([pattern, exclude, ignore_case]);
  if (saved?.source === source && wallMs - saved.readMs < DAY_MS)
    return saved.filter === filter ? saved : { ...saved, filter, matches: [] };
  return {
    source,
    filter,
    readMs: wallMs,
    matches: [],
    totals: { gaps: 0, skipped_bytes: 0, long_lines: 0 },
  };
}

/** Searches the new lines of a log alert, and returns its collector data. */
export async function searchLog(
  context: CollectContext,
  { check, watch, search, budgetMs }: SearchTask,
) {
  const { host, agent } = context;
  const pattern = logMatcher(watch.pattern, watch.ignore_case);
  const exclusions = watch.exclude.map((each) => logMatcher(each, watch.ignore_case));
  const lines: string[] = [];
  let count = 0;
  let deadlineMs: number | undefined;
  const onLine: OnLine = (line) => {
    deadlineMs ??= host.nowMs() + budgetMs;
    if (pattern.test(line) && !exclusions.some((each) => each.test(line))) {
      count += 1;
      if (lines.push(line) > EVIDENCE_LINES) lines.shift();
    }
    return host.nowMs() < deadlineMs;
  };
  const reading = newReading();
  const failure = await read(context, search, { onLine, reading }).then(() => '', failureText);
  const windowMs = parseConfiguredDuration(watch.window) ?? 0;
  // A failed read keeps its cursor, so its lines are counted by a later run.
  countMatches(search, { count: failure === '' ? count : 0, wallMs: host.wallMs(), windowMs });
  if (count > 0) agent.keepMatchedLines(check, lines);
  search.isBehind = reading.isBehind;
  search.totals.gaps += reading.gaps;
  search.totals.skipped_bytes += reading.skippedBytes;
  search.totals.long_lines += reading.longLines;
  if (reading.gaps > 0) search.lastGapMs = host.wallMs();
  const hasGap = search.lastGapMs !== undefined && host.wallMs() - search.lastGapMs < windowMs;
  const flood = `Lines of ${watch.source} were skipped because it grew too fast. Simplify the pattern or log less.`;
  return {
    source: watch.source,
    pattern: watch.pattern,
    window: formatDuration(windowMs),
    threshold: watch.count,
    matches: search.matches.reduce((sum, each) => sum + each.count, 0),
    behind: Number(reading.isBehind),
    problem: failure || (hasGap ? flood : ''),
    ...search.totals,
  };
}

async function read(
  context: CollectContext,
  search: LogSearch,
  sink: { onLine: OnLine; reading: LogReading },
): Promise<void> {
  const { host, agent, signal } = context;
  const { source } = search;
  const isFile = source.startsWith('/');
  if (!agent.isLogAllowed(source)) {
    const option = `--log-${isFile ? 'file' : 'unit'} ${/^[\w@./:-]+$/.test(source) ? source : 'PATH'}`;
    throw new Error(
      `Reading ${source} is not allowed. On the host, run: opsbro agent allow logs ${option}`,
    );
  }
  if (isFile)
    search.file = await followFile(source, search.file, {
      ...sink,
      backlogBytesMax: BACKLOG_BYTES_MAX,
    });
  else search.journal = await followJournal(source, search.journal, { ...sink, host, signal });
  search.readMs = host.wallMs();
  if (isFile && (search.file?.current ?? search.file?.rotated) === undefined)
    throw new Error(`${source} does not exist. Create it or correct the source.`);
  if (search.journal?.hasEntries !== false) return;
  const [unit] = await unitStatuses(context, [source]);
  if (unit?.detail === UNIT_NOT_FOUND)
    throw new Error(
      `Unit ${source} does not exist and has no journal entries. Correct the source.`,
    );
}

function failureText(error: unknown): string {
  const fix = error instanceof HostFileError ? '. Use a regular file that the agent can read.' : '';
  return `${messageOf(error)}${fix}`;
}

function countMatches(
  search: LogSearch,
  { count, wallMs, windowMs }: { count: number; wallMs: number; windowMs: number },
): void {
  const sliceOf = (atMs: number): number => Math.floor((atMs * SLICES) / windowMs);
  search.matches = search.matches
    .filter(({ atMs }) => wallMs - atMs < windowMs)
    // The clock may have been set back.
    .map((each) => ({ ...each, atMs: Math.min(each.atMs, wallMs) }));
  if (count === 0) return;
  const last = search.matches.at(-1);
  if (last === undefined || sliceOf(last.atMs) !== sliceOf(wallMs))
    search.matches.push({ atMs: wallMs, count });
  else Object.assign(last, { atMs: wallMs, count: last.count + count });
}

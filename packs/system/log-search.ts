import { z } from 'zod';
import { engineFailureCode } from '@/agent/collectors/containers/engine-api';
import type { CollectContext } from '@/agent/collectors/define-collector';
import { fileCursor, hasFile } from '@/agent/collectors/logs/file-cursor';
import { containerCursor, followContainer } from '@/agent/collectors/logs/follow-container';
import { followFile } from '@/agent/collectors/logs/follow-file';
import { followJournal, journalCursor } from '@/agent/collectors/logs/follow-journal';
import type { LastOutput } from '@/agent/collectors/logs/last-output';
import { isGlob } from '@/agent/collectors/logs/log-directory';
import {
  addLongLine,
  type LogReading,
  newReading,
  type OnLine,
  problemText,
} from '@/agent/collectors/logs/log-reading';
import { steadyMs } from '@/agent/collectors/steady-time';
import { formatDuration, parseConfiguredDuration } from '@/common/base/duration';
import { containerOf } from '@/common/fleet/log-source';
import { deadPattern } from '@/common/monitoring/dead-patterns';
import type { LogWatch } from '@/common/monitoring/watch';
import { wildcardAdvice } from '@/common/monitoring/watch-warnings';
import { lineFilter } from './line-filter';
import { UNIT_NOT_FOUND, unitStatuses } from './running-status';

export const logSearch = z.object({
  source: z.string(),
  /** The patterns that the matches were counted with. */
  filter: z.string(),
  readMs: z.number(),
  file: fileCursor.optional(),
  journal: journalCursor.optional(),
  container: containerCursor.optional(),
  /** Oldest first. */
  matches: z.array(z.object({ atMs: z.number(), count: z.number() })),
  isBehind: z.boolean().optional(),
  lastGapMs: z.number().optional(),
  lastGap: z.string().optional(),
  /** The file of the last match. */
  lastFile: z.string().optional(),
  /** Since when the alert has not applied to this node. */
  suspendedMs: z.number().optional(),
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
  /** Ends the decompression of rotated files. */
  readonly archiveSignal: AbortSignal;
  readonly lastOutput: LastOutput;
}

const BACKLOG_BYTES_MAX = 64 * 2 ** 20;
/** Matches are counted in this many slices of the window. */
const SLICES = 100;
const EVIDENCE_LINES = 5;

/** Continues a saved search, unless its lines are from another source. */
export function resumeSearch(
  saved: LogSearch | undefined,
  { source, pattern, exclude, ignore_case }: LogWatch,
  wallMs: number,
): LogSearch {
  const filter = JSON.stringify([pattern, exclude, ignore_case]);
  if (saved?.source === source)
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
export async function searchLog(context: CollectContext, task: SearchTask) {
  const { host, agent } = context;
  const { check, watch, search, budgetMs } = task;
  const filter = lineFilter(watch);
  const reading = newReading();
  const lines: string[] = [];
  let count = 0;
  let deadlineMs: number | undefined;
  const onLine: OnLine = (_text, line) => {
    deadlineMs ??= host.nowMs() + budgetMs;
    const matched = filter.match(line);
    if (matched !== undefined) {
      count += 1;
      search.lastFile = reading.file;
      if (lines.push(matched) > EVIDENCE_LINES) lines.shift();
    } else if (filter.isTooLong(line)) addLongLine(reading, watch.source);
    return host.nowMs() < deadlineMs;
  };
  const { failure, ...codes } = await read(context, task, { onLine, reading }).then(
    () => ({ failure: '' }),
    (error: unknown) => ({ failure: problemText(error), ...engineFailureCode(error) }),
  );
  const windowMs = parseConfiguredDuration(watch.window) ?? 0;
  // A failed read keeps its cursor, so its lines are counted by a later run.
  countMatches(search, { count: failure === '' ? count : 0, wallMs: steadyMs(host), windowMs });
  if (count > 0) agent.keepMatchedLines(check, lines);
  search.isBehind = reading.isBehind;
  search.totals.gaps += reading.gaps;
  search.totals.skipped_bytes += reading.skippedBytes;
  search.totals.long_lines += reading.longLines;
  if (reading.gaps > 0) Object.assign(search, { lastGapMs: steadyMs(host), lastGap: reading.gap });
  const hasGap = search.lastGapMs !== undefined && steadyMs(host) - search.lastGapMs < windowMs;
  const gap = hasGap ? (search.lastGap ?? `Lines of ${watch.source} were skipped.`) : '';
  const lastFile = lastMatchedFile(search);
  return {
    source: watch.source,
    place: lastFile === undefined ? '' : `, most recently in ${lastFile}`,
    last_file: lastFile,
    pattern: watch.pattern,
    window: formatDuration(windowMs),
    threshold: watch.count,
    matches: search.matches.reduce((sum, each) => sum + each.count, 0),
    behind: Number(reading.isBehind),
    problem: failure || reading.problem || gap || deadText(watch),
    ...codes,
    ...search.totals,
  };
}

async function read(
  context: CollectContext,
  { check, search, watch, archiveSignal, lastOutput }: SearchTask,
  sink: { onLine: OnLine; reading: LogReading },
): Promise<void> {
  const { host, agent, signal } = context;
  const { source } = search;
  const isFile = source.startsWith('/');
  if (!agent.isLogAllowed(source)) throw new Error(forbiddenText(source));
  const { readMs } = search;
  const startMs = host.wallMs();
  const container = containerOf(source);
  if (container !== undefined) {
    search.container = await followContainer(container, search.container, {
      ...{ ...sink, host, signal, lastOutput, key: check },
      parameters: agent.parametersOf('docker'),
    });
  } else if (isFile) {
    const allowsTruncation = watch.allow_truncation === true;
    search.file = await followFile(source, search.file, {
      ...sink,
      backlogBytesMax: BACKLOG_BYTES_MAX,
      complete: { host, signal: archiveSignal, allowsTruncation, guard: agent.fileGuard },
    });
    if (!hasFile(search.file, source)) sink.reading.problem ||= missingText(source);
  } else
    search.journal = await followJournal(source, search.journal, { ...sink, host, signal, readMs });
  search.readMs = startMs;
  if (search.journal?.hasEntries !== false) return;
  const [unit] = await unitStatuses(context, [source]);
  if (unit?.detail === UNIT_NOT_FOUND)
    throw new Error(
      `Unit ${source} does not exist and has no journal entries. Correct the source.`,
    );
}

function lastMatchedFile({ source, matches, lastFile }: LogSearch): string | undefined {
  return isGlob(source) && matches.length > 0 ? lastFile : undefined;
}

function forbiddenText(source: string): string {
  const container = containerOf(source);
  const word = container ?? (/^[\w@./:*-]+$/.test(source) ? source : 'PATH');
  const kind = source.startsWith('/') ? 'file' : 'unit';
  const option = `--log-${container ? 'container' : kind} ${isGlob(word) ? `'${word}'` : word}`;
  return `Reading ${source} is not allowed. On the host, run: opsbro agent allow logs ${option}`;
}

function missingText(source: string): string {
  const fault = isGlob(source) ? `No file matches ${source}` : `${source} does not exist`;
  const advice = wildcardAdvice(source);
  return advice ? `${fault}: ${advice}.` : `${fault}. Create it or correct the source.`;
}

/** A deployed pattern stays in use for its other alternatives. Excluding one of them hides nothing else. */
function deadText(watch: LogWatch): string {
  const dead = deadPattern(watch);
  return dead?.isTotal || dead?.key === 'pattern' ? `Invalid pattern: ${dead.message}.` : '';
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

import { z } from 'zod';
import { timeLimit } from '../network/time-limit';
import { steadyMs } from '../steady-time';
import {
  type ContainerLog,
  type ContainerPlace,
  type EngineAccess,
  findContainerLog,
  findPlace,
  logEntries,
  sinceQuery,
  tailQuery,
} from './container-log';
import { type EntryPosition, EntryReader, entryPosition } from './entry-reader';
import type { LastOutput } from './last-output';
import { addFlood, addGap, type LogReading, type OnLine, RUNS_BEHIND_MAX } from './log-reading';
import { mayHaveLostStart } from './lost-start';
import type { NameEvent } from './missed-containers';

export const containerCursor = entryPosition.extend({
  /** Absent while no container has the name. */
  id: z.string().optional(),
  /** Since when it has not existed, or 0 if it never has. */
  missingMs: z.number().optional(),
  /** When the last run began. */
  atMs: z.number().optional(),
  /** The last container that was renamed, which a rollback gives the name again. */
  renamed: entryPosition.extend({ id: z.string() }).optional(),
  /** Consecutive runs that did not reach the end. */
  runsBehind: z.number(),
});

type ContainerCursor = z.output<typeof containerCursor>;

interface ContainerOptions extends EngineAccess {
  readonly onLine: OnLine;
  readonly reading: LogReading;
  readonly lastOutput: LastOutput;
  /** Identifies the log alert. */
  readonly key: string;
}

/** In a file, the engine finds the last lines quickly, but reads the whole log to find a time. */
const TAILS = [50, 5_000];
/** How long a deployment may leave the name unused. */
const DEPLOYMENT_MS = 120_000;
const LIMIT_MS = 8_000;

/**
 * Reads the new output of the container with this name, and of the one that it replaced.
 * @param cursor `undefined` to start at the end
 * @throws {Error} if the log cannot be read
 */
export async function followContainer(
  name: string,
  cursor: ContainerCursor | undefined,
  given: ContainerOptions,
): Promise<ContainerCursor> {
  const options = { ...given, signal: timeLimit(given.signal, LIMIT_MS) };
  const atMs = options.host.wallMs();
  const place = await findPlace(name, options);
  const log = await findContainerLog(place, options.signal);
  const events = await noteMissed(place, { cursor, log, atMs }, options);
  const isSame = cursor?.id === log?.id;
  const replaced =
    cursor && !isSame ? await finishReplaced(place, cursor, events, options) : undefined;
  const renamed = replaced ?? cursor?.renamed;
  if (log === undefined) {
    options.lastOutput.release(options.key);
    return { ...whileMissing(name, cursor, options), atMs, renamed };
  }
  const known = cursor?.renamed?.id === log.id ? cursor.renamed : undefined;
  // A new container is read from its start.
  const from = isSame ? cursor : cursor && { ...known, runsBehind: 0 };
  return { ...(await readCurrent(log, from, options)), atMs, renamed };
}

async function readCurrent(
  log: ContainerLog,
  from: ContainerCursor | undefined,
  options: ContainerOptions,
): Promise<ContainerCursor> {
  const { reading, lastOutput, key } = options;
  const runs = from?.runsBehind ?? 0;
  if (runs >= RUNS_BEHIND_MAX) addFlood(reading, `container ${log.name}`);
  const isResumed = from !== undefined && runs < RUNS_BEHIND_MAX;
  const position = await (isResumed ? read(log, from, options) : endOf(log, options));
  await lastOutput.hold(key, log, options.signal);
  lastOutput.follow(key, log, position.last?.stamp ?? position.since);
  return { ...position, id: log.id, runsBehind: reading.isBehind ? runs + 1 : 0 };
}

/** Reports a container that had the name only between two runs, and returns the name's events. */
async function noteMissed(
  place: ContainerPlace,
  {
    cursor,
    log,
    atMs,
  }: { cursor?: ContainerCursor | undefined; log?: ContainerLog | undefined; atMs: number },
  { signal, reading, lastOutput, key }: ContainerOptions,
): Promise<NameEvent[]> {
  const period = { sinceMs: Math.min(cursor?.atMs ?? atMs, atMs), untilMs: atMs };
  const { events, isKnown } = await lastOutput.eventsOf(key).between(place, period, signal);
  if (cursor === undefined) return [];
  const isReplaced = log !== undefined && log.id !== cursor.id && cursor.missingMs !== 0;
  const isMissed = events.some(({ id }) => id !== cursor.id && id !== log?.id);
  if (isMissed || (isReplaced && !isKnown))
    addGap(reading, `A container ${place.container} may have been removed before it was searched.`);
  return events;
}

function whileMissing(
  name: string,
  cursor: ContainerCursor | undefined,
  { host, reading }: ContainerOptions,
): ContainerCursor {
  const missingMs = cursor === undefined ? 0 : (cursor.missingMs ?? steadyMs(host));
  if (steadyMs(host) - missingMs >= DEPLOYMENT_MS)
    reading.problem = `Container ${name} does not exist. Create it or correct the source.`;
  return { missingMs, runsBehind: 0 };
}

async function read(
  log: ContainerLog,
  position: EntryPosition,
  options: ContainerOptions,
): Promise<EntryPosition> {
  const { onLine, reading, signal, lastOutput, key } = options;
  const rotated = (verb: string): string =>
    `The log of container ${log.name} ${verb} rotated or truncated before it was searched. Raise its max-size or max-file.`;
  const observed = {
    first: lastOutput.firstOf(key, log.id),
    since: lastOutput.followedSince(key, log.id),
  };
  const { tails, since } = searchPlan(log, position, options.host.wallMs());
  if (since === undefined && (await mayHaveLostStart(log, observed, signal)))
    addGap(reading, rotated('may have been'));
  const reader = new EntryReader(position, onLine);
  let isFound = false;
  for (const tail of tails)
    isFound ||= await reader.readAfter(logEntries(log, `tail=${tail}`, signal), false);
  const all = () => logEntries(log, sinceQuery(since), signal);
  if (!isFound && !(await reader.readAfter(all(), true))) {
    addGap(reading, rotated('was'));
    await reader.readNewer(all());
  }
  reading.isBehind = reader.isBehind;
  const next = reader.finish();
  return next.last === undefined && position.since !== undefined ? { ...next, since } : next;
}

/** The tails in which to look for a position, and the time from which to read otherwise. */
function searchPlan(
  log: ContainerLog,
  { last, since }: EntryPosition,
  wallMs: number,
): { tails: readonly number[]; since: string | undefined } {
  // After the clock was set back, a search by time would miss new lines.
  const isAhead = Date.parse(last?.stamp ?? since ?? '') > wallMs;
  if (last === undefined)
    return { tails: [], since: isAhead ? new Date(wallMs).toISOString() : since };
  const usesTail = !log.garblesTail && (!log.needsSince || isAhead);
  return { tails: usesTail ? TAILS : [], since: last.stamp };
}

async function endOf(log: ContainerLog, options: ContainerOptions): Promise<EntryPosition> {
  const skipping = { ...options, onLine: () => true };
  if (log.needsSince)
    return read(log, { since: new Date(options.host.wallMs()).toISOString() }, skipping);
  const reader = new EntryReader({}, skipping.onLine);
  await reader.readAfter(
    logEntries(log, await tailQuery(log, 10, options.signal), options.signal),
    true,
  );
  const { last } = reader.finish();
  if (last === undefined) return {};
  // The tail may have begun among identical entries, so they are counted again.
  return read(log, { last: { ...last, count: 1 } }, skipping);
}

/**
 * Reads the last lines of a container that was removed or renamed.
 * @returns its position, if it was renamed
 */
async function finishReplaced(
  place: ContainerPlace,
  cursor: ContainerCursor,
  events: readonly NameEvent[],
  options: ContainerOptions,
): Promise<ContainerCursor['renamed']> {
  const { id } = cursor;
  if (id === undefined) return undefined;
  const { reading, lastOutput, key } = options;
  const onLine: OnLine = (text, line) => options.onLine(text, line) || true;
  const renamed = await findContainerLog(place, options.signal, id);
  if (renamed !== undefined)
    return { ...(await read(renamed, cursor, { ...options, onLine })), id };
  const kept = await lastOutput.of(key, id, cursor.last?.stamp);
  const reader = new EntryReader(cursor, onLine);
  const isFound = await reader.readAfter(kept.entries, true);
  if (!isFound) await reader.readNewer(kept.entries);
  reader.finish();
  // Following ends at the container's first exit.
  const hasRestarted = events.some((event) => event.id === id && event.isStart);
  if (!kept.hasEnd || !isFound || hasRestarted || (cursor.last === undefined && !kept.isWhole))
    addGap(
      reading,
      `Container ${place.container} was removed before its last lines were searched.`,
    );
  return undefined;
}

import { z } from 'zod';
import { timeLimit } from '../network/time-limit';
import {
  type ContainerLog,
  type EngineAccess,
  findContainerLog,
  logEntries,
  sinceQuery,
  tailQuery,
} from './container-log';
import { type EntryPosition, EntryReader, entryPosition } from './entry-reader';
import type { LastOutput } from './last-output';
import { addFlood, addGap, type LogReading, type OnLine, RUNS_BEHIND_MAX } from './log-reading';
import { hasMissedContainer } from './missed-containers';

export const containerCursor = entryPosition.extend({
  /** Absent while no container has the name. */
  id: z.string().optional(),
  /** Since when it has not existed. */
  missingMs: z.number().optional(),
  /** The last container that was read, and when. */
  previous: z.object({ id: z.string(), atMs: z.number() }).optional(),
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

/** The engine finds the last lines quickly, but reads the whole log to find a time. */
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
  const { reading, lastOutput, key } = options;
  const atMs = options.host.wallMs();
  const log = await findContainerLog(name, options);
  const isSame = cursor?.id === log?.id;
  if (cursor?.id !== undefined && !isSame) await finishReplaced(name, cursor, options);
  if (log === undefined) return whileMissing(name, cursor, options);
  await noteMissed(log, cursor?.previous, options);
  // A new container is read from its start.
  const from = isSame ? cursor : cursor && { runsBehind: 0 };
  const runs = from?.runsBehind ?? 0;
  if (runs >= RUNS_BEHIND_MAX) addFlood(reading, `container ${name}`);
  const isResumed = from !== undefined && runs < RUNS_BEHIND_MAX;
  const position = await (isResumed ? read(log, from, options) : endOf(log, options));
  lastOutput.follow(key, log);
  const runsBehind = reading.isBehind ? runs + 1 : 0;
  return { ...position, id: log.id, previous: { id: log.id, atMs }, runsBehind };
}

async function noteMissed(
  log: ContainerLog,
  previous: ContainerCursor['previous'],
  { host, signal, reading }: ContainerOptions,
): Promise<void> {
  if (previous === undefined || previous.id === log.id) return;
  if (await hasMissedContainer(log, previous, { nowMs: host.wallMs(), signal }))
    addGap(reading, `A container ${log.name} may have been removed before it was searched.`);
}

function whileMissing(
  name: string,
  cursor: ContainerCursor | undefined,
  { host, reading }: ContainerOptions,
): ContainerCursor {
  const missingMs = cursor === undefined ? 0 : (cursor.missingMs ?? host.wallMs());
  if (host.wallMs() - missingMs >= DEPLOYMENT_MS)
    reading.problem = `Container ${name} does not exist. Create it or correct the source.`;
  return { missingMs, previous: cursor?.previous, runsBehind: 0 };
}

async function read(
  log: ContainerLog,
  position: EntryPosition,
  { onLine, reading, signal }: ContainerOptions,
): Promise<EntryPosition> {
  const reader = new EntryReader(position, onLine);
  let isFound = false;
  for (const tail of position.last && !log.garblesTail ? TAILS : [])
    isFound ||= await reader.readAfter(logEntries(log, `tail=${tail}`, signal), false);
  const all = () => logEntries(log, sinceQuery(position.last?.stamp), signal);
  if (!isFound && !(await reader.readAfter(all(), true))) {
    addGap(
      reading,
      `The log of container ${log.name} was rotated or truncated before it was searched. Raise its max-size or max-file.`,
    );
    await reader.readNewer(all());
  }
  reading.isBehind = reader.isBehind;
  return reader.finish();
}

async function endOf(log: ContainerLog, options: ContainerOptions): Promise<EntryPosition> {
  const skipping = { ...options, onLine: () => true };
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

/** Reads the last lines of a container that was removed or renamed. */
async function finishReplaced(
  name: string,
  cursor: ContainerCursor,
  options: ContainerOptions,
): Promise<void> {
  const { reading, lastOutput, key } = options;
  const onLine: OnLine = (text, line) => options.onLine(text, line) || true;
  const kept = lastOutput.of(key, cursor.id ?? '');
  const renamed = await findContainerLog(name, options, cursor.id);
  if (renamed !== undefined) {
    await read(renamed, cursor, { ...options, onLine });
    return;
  }
  const reader = new EntryReader(cursor, onLine);
  const isFound = await reader.readAfter(kept?.entries ?? [], true);
  if (!isFound) await reader.readNewer(kept?.entries ?? []);
  reader.finish();
  if (kept === undefined || !isFound || (cursor.last === undefined && !kept.isWhole))
    addGap(reading, `Container ${name} was removed before its last lines were searched.`);
}

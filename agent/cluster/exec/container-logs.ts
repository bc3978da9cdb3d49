import { containerList, containerName } from '@/agent/collectors/containers/engine-api';
import { findEngines, isAsleep } from '@/agent/collectors/containers/find-engines';
import {
  findContainerLog,
  findPlace,
  logEntries,
  tailQuery,
} from '@/agent/collectors/logs/container-log';
import { LineSplitter } from '@/agent/collectors/logs/line-splitter';
import { timeLimit } from '@/agent/collectors/network/time-limit';
import { createSystemHost } from '@/agent/collectors/system-host';
import { containerSource } from '@/common/fleet/log-source';
import type { LogContext } from './read-log';

const LIST_LIMIT_MS = 3_000;

/** The containers of the engines that respond, as log sources. */
export async function containerSources(
  { clock, parametersOf }: LogContext,
  signal: AbortSignal,
): Promise<string[]> {
  const parameters = parametersOf?.('docker');
  if (parameters === undefined) return [];
  const host = createSystemHost(clock);
  const lists = findEngines(host, parameters)
    .filter((engine) => !isAsleep(host, engine))
    .map(async ({ api, suffix }) => {
      const listed = await api
        .get('/containers/json?all=1', containerList, timeLimit(signal, LIST_LIMIT_MS))
        .catch(() => []);
      return listed.map((each) => containerSource(`${containerName(each)}${suffix}`)).sort();
    });
  return (await Promise.all(lists)).flat();
}

/** The last lines of a container's output, each after its time. */
export async function* containerLines(
  container: string,
  count: number,
  { clock, parametersOf }: LogContext,
  signal: AbortSignal,
): AsyncGenerator<string> {
  const host = createSystemHost(clock);
  const place = await findPlace(container, { host, parameters: parametersOf?.('docker'), signal });
  const log = await findContainerLog(place, signal);
  if (log === undefined)
    throw new Error(`Container ${container} does not exist. Its log was removed with it.`);
  const splitters = [new LineSplitter(), new LineSplitter()] as const;
  let time = '';
  for await (const { stream, stamp, bytes } of logEntries(
    log,
    await tailQuery(log, count, signal),
    signal,
  )) {
    time = stamp.replace(/\.\d+/, '');
    for (const { text } of splitters[stream].lines(bytes)) yield `${time} ${text}`;
  }
  for (const splitter of splitters)
    if (splitter.rest.length > 0) yield `${time} ${splitter.unterminated(splitter.rest).text}`;
}

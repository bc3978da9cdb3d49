import {
  containerInspect,
  type EngineApi,
  type HostConfig,
  NotFoundError,
} from '../containers/engine-api';
import { locateContainer } from '../containers/find-engines';
import type { CollectorParameters } from '../define-collector';
import type { Host } from '../host';
import { LINE_BYTES_MAX } from './log-reading';

/** The log of one container, whatever its logging driver. */
export interface ContainerLog {
  readonly api: EngineApi;
  readonly id: string;
  readonly name: string;
  readonly driver: string;
  /** How much Docker keeps before it rotates lines away. */
  readonly capacityBytes: number;
  /** Podman's log file; otherwise empty. */
  readonly path: string;
  /** It has a terminal, so Docker's API sends its output without frames. */
  readonly isTty: boolean;
  readonly isRunning: boolean;
  /** When it last started, or 0. */
  readonly startedMs: number;
  /** Podman 4 attaches the parts of a line to the wrong lines when it is asked for a tail. */
  readonly garblesTail: boolean;
  /** Podman loads all of a container's lines from the journal, unless it is given a start time. */
  readonly needsSince: boolean;
}

/** A line, or a part of a long or unfinished one. */
export interface LogEntry {
  /** 0 for standard output, 1 for standard error. */
  readonly stream: 0 | 1;
  /** RFC 3339. Podman omits fractions of a second. */
  readonly stamp: string;
  readonly bytes: Buffer;
}

/** Where a container's name is looked up. */
export interface ContainerPlace {
  readonly api: EngineApi;
  /** Such as `web` or `web@alice`. */
  readonly container: string;
  /** Its name in the engine, without the suffix. */
  readonly name: string;
}

export interface EngineAccess {
  readonly host: Host;
  /** Those of the docker pack. */
  readonly parameters: CollectorParameters | undefined;
  readonly signal: AbortSignal;
}

const STAMP = /^(\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:\d\d)) /;
const DOCKER_STAMPS = /\d{4}-\d\d-\d\dT[\d:]{8}\.\d{9}Z /g;
const HEADER_BYTES = 8;
/** The frame type with which Docker reports a failure in the middle of a log. */
const SYSTEM_ERROR = 3;
const DOCKER_PART_BYTES = 16_384;
const LINE_FEED = 10;

export async function findPlace(
  container: string,
  { host, parameters, signal }: EngineAccess,
): Promise<ContainerPlace> {
  const { engine, name } = locateContainer(host, parameters, container);
  await engine.api.negotiate(signal);
  return { api: engine.api, container, name };
}

/**
 * @param id of an earlier container in the same engine, to find that instead
 * @returns `undefined` if it does not exist
 */
export async function findContainerLog(
  { api, container, name }: ContainerPlace,
  signal: AbortSignal,
  id?: string,
): Promise<ContainerLog | undefined> {
  const found = await api
    .get(`/containers/${encodeURIComponent(id ?? name)}/json`, containerInspect, signal)
    .catch((error) => {
      if (!(error instanceof NotFoundError)) throw error;
    });
  // The engine also accepts the beginning of an ID, which would bypass the allowlist.
  if (found?.Id === undefined || (id === undefined && found.Name?.replace(/^\//, '') !== name))
    return undefined;
  const driver = found.HostConfig?.LogConfig?.Type ?? '';
  return {
    ...{ api, id: found.Id, name: container },
    driver,
    capacityBytes: capacityOf(found.HostConfig),
    path: (api.podmanVersion && found.LogPath) ?? '',
    isTty: found.Config?.Tty === true,
    isRunning: found.State?.Running === true,
    startedMs: Math.max(0, Date.parse(found.State?.StartedAt ?? '') || 0),
    garblesTail: Number.parseInt(api.podmanVersion ?? '', 10) < 5,
    needsSince: api.podmanVersion !== undefined && ['journald', 'passthrough'].includes(driver),
  };
}

/** Only `json-file` is unlimited by default. Other drivers are read from a `local` log of 100 MB. */
function capacityOf(config: HostConfig): number {
  const { Type = 'json-file', Config: options } = config?.LogConfig ?? {};
  const isUnlimited = Type === 'json-file' || Type === 'journald';
  const [, size, unit = ''] =
    /^([\d.]+) ?([kmg]?)/.exec(`${options?.['max-size']}`.toLowerCase()) ?? [];
  if (size === undefined) return isUnlimited ? Number.POSITIVE_INFINITY : 100_000_000;
  const files = Number(options?.['max-file'] ?? (Type === 'local' ? 5 : 1));
  return Number(size) * 1_000 ** ['', 'k', 'm', 'g'].indexOf(unit) * files;
}

/** The query for at least the last `count` lines. */
export async function tailQuery(
  log: ContainerLog,
  count: number,
  signal: AbortSignal,
): Promise<string> {
  const query = `tail=${count}`;
  if (!log.garblesTail) return query;
  for await (const { stamp } of logEntries(log, query, signal)) return sinceQuery(stamp);
  return sinceQuery(undefined);
}

/** The query for all entries from this time on. Streams are logged slightly out of order. */
export function sinceQuery(stamp: string | undefined): string {
  const seconds = Math.floor(Date.parse(stamp ?? '') / 1_000) - 5;
  return seconds > 0 ? `since=${seconds}` : 'tail=all';
}

/**
 * @param query such as `tail=100`
 * @throws {Error} if the log cannot be read
 */
export async function* logEntries(
  log: ContainerLog,
  query: string,
  signal: AbortSignal,
): AsyncGenerator<LogEntry> {
  const isDocker = log.api.podmanVersion === undefined;
  // Only Podman's own route has frames for a terminal, which separate its times from the output.
  const route = log.isTty && !isDocker ? '/libpod/containers' : '/containers';
  const path = `${route}/${log.id}/logs?stdout=1&stderr=1&timestamps=1&${query}`;
  try {
    const body = await log.api.open(path, signal);
    if (log.isTty && isDocker) yield* ttyEntries(body, log);
    else yield* framedEntries(body, isDocker);
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message.replace(log.id, log.name) : cause;
    const fix = /support|not logging|cannot read/.test(String(reason))
      ? ` Change its logging driver from ${log.driver} to json-file, local or journald.`
      : '';
    throw new Error(`Cannot read the log of container ${log.name}: ${reason}.${fix}`, { cause });
  }
}

async function* framedEntries(
  body: AsyncIterable<Buffer>,
  isDocker: boolean,
): AsyncGenerator<LogEntry> {
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of body) {
    rest = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    for (let end = frameEnd(rest); end <= rest.length; end = frameEnd(rest)) {
      const entry = entryOf(rest[0] === 2 ? 1 : 0, rest.subarray(HEADER_BYTES, end));
      yield isDocker ? terminated(entry) : entry;
      rest = rest.subarray(end);
    }
  }
  if (rest.length > 0) throw new Error('the response was cut off');
}

/** Docker's `local` driver omits the line break after the last part of a long line. */
function terminated(entry: LogEntry): LogEntry {
  const { bytes } = entry;
  if (bytes.at(-1) === LINE_FEED || bytes.length >= DOCKER_PART_BYTES) return entry;
  return { ...entry, bytes: Buffer.concat([bytes, Buffer.of(LINE_FEED)]) };
}

function frameEnd(bytes: Buffer): number {
  if (bytes.length < HEADER_BYTES) return Number.POSITIVE_INFINITY;
  const [type = 0] = bytes;
  const size = bytes.readUInt32BE(4);
  // Its message may quote the log.
  if (type === SYSTEM_ERROR)
    throw new Error('the engine found it damaged. See its own logs command');
  if (type > SYSTEM_ERROR || size > 2 * LINE_BYTES_MAX) throw new Error('the response is invalid');
  return HEADER_BYTES + size;
}

async function* ttyEntries(
  body: AsyncIterable<Buffer>,
  { startedMs }: ContainerLog,
): AsyncGenerator<LogEntry> {
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of body) {
    rest = Buffer.concat([rest, chunk]);
    for (let end = ttyEnd(rest, startedMs); end > 0; end = ttyEnd(rest, startedMs)) {
      yield ttyEntry(rest.subarray(0, end));
      rest = rest.subarray(end);
    }
  }
  if (rest.length > 0) yield ttyEntry(rest);
}

/**
 * The last output before a restart may have no line break, and a long line of the `local` driver
 * has none. Such a line ends at the next one's time, which is later than any that it can report.
 */
function ttyEnd(bytes: Buffer, startedMs: number): number {
  const end = bytes.indexOf(LINE_FEED) + 1;
  const text = bytes.toString('latin1', 0, end || bytes.length);
  const [own, ...inner] = text.matchAll(DOCKER_STAMPS);
  const next = inner.find(({ 0: stamp, index }) => {
    if (own === undefined || stamp <= own[0]) return false;
    const isAfterPart = index > DOCKER_PART_BYTES && text.endsWith(own[0], index);
    return isAfterPart || text[index - 1] === '\r' || Date.parse(own[0].trim()) < startedMs;
  });
  return next?.index ?? (end === 0 && bytes.length > LINE_BYTES_MAX ? LINE_BYTES_MAX : end);
}

/** Docker repeats the time before each part of a long line. */
function ttyEntry(line: Buffer): LogEntry {
  const entry = entryOf(0, line);
  const isLong = entry.stamp !== '' && line.length >= 4_096;
  const isEnded = line.at(-1) === LINE_FEED || line.length >= LINE_BYTES_MAX;
  if (isEnded && !isLong) return entry;
  const text = entry.bytes.toString('latin1');
  const joined = isLong ? text.replaceAll(`${entry.stamp} `, '') : text;
  return { ...entry, bytes: Buffer.from(isEnded ? joined : `${joined}\n`, 'latin1') };
}

function entryOf(stream: 0 | 1, payload: Buffer): LogEntry {
  const [prefix = '', stamp = ''] = STAMP.exec(payload.toString('latin1', 0, 40)) ?? [];
  return { stream, stamp, bytes: payload.subarray(prefix.length) };
}

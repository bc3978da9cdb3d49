import { posix } from 'node:path';
import { z } from 'zod';
import type { Host } from '@/agent/collectors/host';
import { fileCursor } from '@/agent/collectors/logs/file-cursor';
import { followFile } from '@/agent/collectors/logs/follow-file';
import { newReading } from '@/agent/collectors/logs/log-reading';
import { loggedErrors, trackErrors } from '@/agent/collectors/service/logged-errors';
import { steadyMs } from '@/agent/collectors/steady-time';
import type { LocalCluster } from './local-cluster';

export const serverLog = z.object({
  pid: z.string(),
  path: z.string().optional(),
  cursor: fileCursor.optional(),
  /** Empty unless the last reload was rejected. */
  problem: z.string(),
  /** Why streaming from the primary ended, until it starts again. */
  streamError: z.string().optional(),
  archiveError: z.string().optional(),
  /** A client was rejected, and no connection has been free since. */
  isFull: z.boolean().optional(),
  /** By sequence, as `NAME` or `DATABASE.NAME`. The text is the limit. */
  exhausted: loggedErrors.optional(),
  /** By file, index or TOAST table. */
  corrupt: loggedErrors.optional(),
});

export type ServerLog = z.output<typeof serverLog>;

const SAMPLE_BYTES = 262_144;
const ENTRY = /\b(LOG|ERROR|FATAL|WARNING|STATEMENT|DETAIL|CONTEXT): {2}(?:[\dA-Z]{5}: )?(.*)/;
/** A setting that merely needs a restart is not an error. Values are left out: they may be secret. */
const REJECTION =
  /^(?:syntax error in file "[^"]*" line \d+|(?:invalid value for|unrecognized configuration) parameter "[^"]*"|parameter "[^"]*" requires a \w+ value|\S*pg_(?:hba|ident)\.conf was not reloaded)|outside the valid range for parameter "[^"]*"/;
/** An invalid connection string is left out, because it may hold a password. */
const STREAM_ERROR =
  /^(?:streaming replication receiver "[^"]*" )?could not (?:connect to the primary server|receive data from WAL stream|start WAL streaming): (?!invalid)(.{1,250})|^(terminating walreceiver due to timeout|replication terminated by primary server)/;
const ARCHIVE_ERROR = /^archive command (?:failed with exit code|was terminated by signal) \d+/;
const EXHAUSTED = /^nextval: reached m\w+ value of sequence "(.{1,63})" \((-?\d+)\)$/;
const BAD_PAGE =
  /^(?:(?:invalid page|ignoring checksum failure) in block \d+|\d+ invalid pages among blocks [\d.]+) of relation "?((?:base|global|pg_tblspc)\/[\w/.]+).{0,100}/;
/** The server rebuilds a free space map or a visibility map, whose pages a crash may tear. */
const REBUILT_MAP = /_(?:fsm|vm)(?:\.\d+)?"?; zeroing out page/;
const CORRUPT = [
  BAD_PAGE,
  /^could not (?:read blocks? [\d.]+ in|open(?=.*No such file)) file "?((?:base|global|pg_tblspc)\/[\w/.]+).{0,100}/,
  /^index "(.{1,63})" (?:contains (?:unexpected zero|corrupted) page at block \d+|is not a btree)/,
  /^(?:missing|unexpected) chunk .{1,80} in (pg_toast_\d+)/,
];

/** Follows the server's plain text log, if that is a file. */
export async function followLog(
  host: Host,
  cluster: LocalCluster,
  before: ServerLog | undefined,
): Promise<ServerLog> {
  const { pid, directory } = cluster;
  const path = logPath(host, cluster);
  if (path === undefined)
    return { pid, problem: '', exhausted: before?.exhausted, corrupt: before?.corrupt };
  const known = before?.pid === pid ? before : undefined;
  const log: ServerLog = { problem: '', ...known, pid, path };
  const [exhausted, corrupt] = [new Map<string, string>(), new Map<string, string>()];
  const onLine = (line: string): boolean => {
    const entry = ENTRY.exec(line);
    const [, severity, message = ''] = entry ?? [];
    // The errors of clients have the severity ERROR, and their statements have a prefix.
    if (severity === 'LOG' || severity === 'FATAL') readServerMessage(log, severity, message);
    if (severity === 'ERROR' || isPageNotice(severity, message))
      readError(line.slice(0, entry?.index), message, exhausted, corrupt);
    return true;
  };
  const options = { onLine, reading: newReading(), backlogBytesMax: SAMPLE_BYTES };
  const isSameFile = (before?.path ?? path) === path;
  log.cursor = await followFile(path, isSameFile ? before?.cursor : undefined, options);
  // A restart has loaded the configuration.
  if (known === undefined) log.problem = '';
  const nowMs = steadyMs(host);
  // Only a scan shows that a sequence was repaired.
  log.exhausted = trackErrors(before?.exhausted, exhausted, nowMs, () => false);
  log.corrupt = trackErrors(before?.corrupt, corrupt, nowMs, (object, { text }) =>
    isReplaced(host, directory, object, text),
  );
  return log;
}

/**
 * A rebuild empties the old file, and the next checkpoint removes it. The file of an index or a
 * TOAST table that the log only names is not known.
 */
function isReplaced(host: Host, directory: string, object: string, error: string): boolean {
  const root = /^(?:base|global|pg_tblspc\/\d+\/\w+)(?=\/)/.exec(object)?.[0];
  // Its tablespace may be unmounted or unreadable.
  if (root === undefined || host.list(`${directory}/${root}`).length === 0) return false;
  const bytes = host.sizeBytes(`${directory}/${object}`);
  if (error.startsWith('could not open')) return Boolean(bytes);
  return bytes === undefined || (bytes === 0 && BAD_PAGE.test(error));
}

/** A bad page causes no error if it was only read ahead, or if a setting tolerates it. */
function isPageNotice(severity: string | undefined, message: string): boolean {
  const isNotice = severity === 'LOG' || severity === 'WARNING';
  return isNotice && BAD_PAGE.test(message) && !REBUILT_MAP.test(message);
}

function logPath(host: Host, { pid, directory }: LocalCluster): string | undefined {
  const collected = /^stderr (.+)/m.exec(host.tryText(`${directory}/current_logfiles`) ?? '')?.[1];
  const path = collected ? posix.resolve(directory, collected) : host.readLink(`/proc/${pid}/fd/2`);
  return /^\/(?!dev\/|proc\/)/.test(path ?? '') ? path : undefined;
}

function readServerMessage(log: ServerLog, severity: string, message: string): void {
  if (/^(?:statement|duration|execute)/.test(message)) return;
  if (message.startsWith('received SIGHUP')) log.problem = '';
  else if (severity === 'LOG') log.problem ||= REJECTION.exec(message)?.[0] ?? '';
  if (/^(?:started streaming WAL|restarted WAL streaming)/.test(message))
    log.streamError = undefined;
  if (/^(?:sorry, too many clients|remaining connection slots)/.test(message)) log.isFull = true;
  const [, cause, ending] = STREAM_ERROR.exec(message) ?? [];
  log.streamError = cause ?? ending ?? log.streamError;
  log.archiveError = ARCHIVE_ERROR.exec(message)?.[0] ?? log.archiveError;
}

function readError(
  prefix: string,
  message: string,
  exhausted: Map<string, string>,
  corrupt: Map<string, string>,
): void {
  // Debian's log_line_prefix ends with user@database.
  const database = /@(\S+) $/.exec(prefix)?.[1];
  const [, sequence, limit = ''] = EXHAUSTED.exec(message) ?? [];
  if (sequence) exhausted.set(database ? `${database}.${sequence}` : sequence, limit);
  const [text, object] = CORRUPT.map((form) => form.exec(message)).find(Boolean) ?? [];
  if (text && object) corrupt.set(object, database ? `${text} (database ${database})` : text);
}

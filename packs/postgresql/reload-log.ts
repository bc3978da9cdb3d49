import { z } from 'zod';
import type { Host } from '@/agent/collectors/host';
import { fileCursor } from '@/agent/collectors/logs/file-cursor';
import { followFile } from '@/agent/collectors/logs/follow-file';
import { newReading } from '@/agent/collectors/logs/log-reading';

export const reloadLog = z.object({
  pid: z.string(),
  cursor: fileCursor.optional(),
  /** Empty unless the last reload was rejected. */
  problem: z.string(),
});

export type ReloadLog = z.output<typeof reloadLog>;

const SAMPLE_BYTES = 262_144;
/** A setting that merely needs a restart is not an error. Values are left out: they may be secret. */
const REJECTION =
  /^(?:syntax error in file "[^"]*" line \d+|(?:invalid value for|unrecognized configuration) parameter "[^"]*"|parameter "[^"]*" requires a \w+ value|\S*pg_(?:hba|ident)\.conf was not reloaded)|outside the valid range for parameter "[^"]*"/;

/** Follows the server's standard error, if that is a file, for the outcome of each reload. */
export async function followReloads(
  host: Host,
  pid: string,
  before: ReloadLog | undefined,
): Promise<ReloadLog> {
  const path = host.readLink(`/proc/${pid}/fd/2`) ?? '';
  if (!/^\/(?!dev\/|proc\/)/.test(path)) return { pid, problem: '' };
  const known = before?.pid === pid ? before : undefined;
  let problem = known?.problem ?? '';
  const onLine = (line: string): boolean => {
    // The errors of clients have the severity ERROR, and their statements have a prefix.
    const message = /\b(?:LOG|ERROR|FATAL|STATEMENT|DETAIL): {2}.*/.exec(line)?.[0] ?? '';
    if (!message.startsWith('LOG:  ') || /^LOG: {2}(?:statement|duration|execute)/.test(message))
      return true;
    if (message.startsWith('LOG:  received SIGHUP')) problem = '';
    else problem ||= REJECTION.exec(message.slice('LOG:  '.length))?.[0] ?? '';
    return true;
  };
  const options = { onLine, reading: newReading(), backlogBytesMax: SAMPLE_BYTES };
  const cursor = await followFile(path, known?.cursor, options);
  return { pid, cursor, problem };
}

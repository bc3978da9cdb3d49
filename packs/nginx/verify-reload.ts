import { setTimeout as sleep } from 'node:timers/promises';
import type { ReloadedProcess, ReloadVerification } from '@/agent/collectors/define-collector';
import type { FileCursor } from '@/agent/collectors/logs/file-cursor';
import { followFile } from '@/agent/collectors/logs/follow-file';
import { newReading } from '@/agent/collectors/logs/log-reading';
import { nginxErrorReason } from '../webserver/nginx-error';

const POLL_MS = 100;
/** A large configuration loads slowly. */
const LOAD_MS = 60_000;
/** nginx tries to bind five times, 500 ms apart, and logs each failure. */
const BIND_MS = 3_000;
const SAMPLE_BYTES = 262_144;

/**
 * nginx's reload only sends a signal. The master starts new workers if it accepts the files.
 * @returns the verification; `undefined` if the workers cannot be listed
 */
export async function prepareNginxReload(
  process: ReloadedProcess,
): Promise<ReloadVerification | undefined> {
  const { pid: master, title, read } = process;
  if (!title.startsWith('nginx: master')) return undefined;
  const children = async (): Promise<string[] | undefined> => {
    const text = await read(`/proc/${master}/task/${master}/children`);
    return text?.split(' ').filter(Boolean);
  };
  const before = await children();
  if (before === undefined) return undefined;
  const readError = await followErrors(process);
  return async () => {
    for (let leftMs = LOAD_MS; leftMs > 0; leftMs -= POLL_MS) {
      // A unit's reload may also replace the master.
      if ((await children())?.some((pid) => !before.includes(pid)) ?? true) return undefined;
      if ((await readError()) !== undefined) leftMs = Math.min(leftMs, BIND_MS);
      await sleep(POLL_MS);
    }
    const reason = (await readError()) || 'it started no new workers; see its error log';
    return `nginx rejected the reload: ${reason}`;
  };
}

/** @returns a reader of the master's first fatal error from now on, if it logs to a file */
async function followErrors({
  pid: master,
  link,
}: ReloadedProcess): Promise<() => Promise<string | undefined>> {
  const path = (await link(`/proc/${master}/fd/2`)) ?? '';
  let cursor: FileCursor | undefined;
  let reason: string | undefined;
  const onLine = (line: string): boolean => {
    if (line.startsWith(`[emerg] ${master}#`, 20)) reason ||= nginxErrorReason(line);
    return true;
  };
  const read = async (): Promise<string | undefined> => {
    if (!/^\/(?!dev\/|proc\/)/.test(path)) return undefined;
    const options = { onLine, reading: newReading(), backlogBytesMax: SAMPLE_BYTES };
    cursor = await followFile(path, cursor, options).catch(() => cursor);
    return reason;
  };
  await read();
  return read;
}

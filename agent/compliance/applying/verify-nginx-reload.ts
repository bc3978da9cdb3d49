import { setTimeout as sleep } from 'node:timers/promises';
import type { FileCursor } from '@/agent/collectors/logs/file-cursor';
import { followFile } from '@/agent/collectors/logs/follow-file';
import { newReading } from '@/agent/collectors/logs/log-reading';
import { nginxErrorReason } from '@/agent/collectors/service/nginx-error';
import { AppError } from '@/common/base/errors';
import type { FileReader } from '../files/file-reader';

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
  master: number,
  files: FileReader,
): Promise<(() => Promise<void>) | undefined> {
  const children = async (): Promise<string[] | undefined> => {
    const text = await files.text(`/proc/${master}/task/${master}/children`).catch(() => undefined);
    return text?.split(' ').filter(Boolean);
  };
  const before = await children();
  if (before === undefined) return undefined;
  const readError = await followErrors(master, files);
  return async () => {
    for (let leftMs = LOAD_MS; leftMs > 0; leftMs -= POLL_MS) {
      // A unit's reload may also replace the master.
      if ((await children())?.some((pid) => !before.includes(pid)) ?? true) return;
      if ((await readError()) !== undefined) leftMs = Math.min(leftMs, BIND_MS);
      await sleep(POLL_MS);
    }
    const reason = (await readError()) || 'it started no new workers; see its error log';
    throw new AppError('INVALID', `nginx rejected the reload: ${reason}`);
  };
}

/** @returns a reader of the master's first fatal error from now on, if it logs to a file */
async function followErrors(
  master: number,
  files: FileReader,
): Promise<() => Promise<string | undefined>> {
  const path = (await files.link(`/proc/${master}/fd/2`).catch(() => undefined)) ?? '';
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

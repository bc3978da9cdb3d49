import { type FileHandle, open } from 'node:fs/promises';
import { z } from 'zod';
import { O_PATH } from '../system-host';
import type { ContainerLog, LogEntry } from './container-log';

export interface KeptOutput {
  readonly entries: readonly LogEntry[];
  /** It has every entry since the container's first. */
  readonly isWhole: boolean;
}

const podmanInspect = z.object({
  HostConfig: z.object({ LogConfig: z.object({ Size: z.string() }) }),
});

/** The time, the stream, whether the line is partial or finished, and its text. */
const RECORD = /^(\S+) std(out|err) ([PF]) (.*)$/s;
/** The monitor process replaces the file if the next record of up to 8 KiB would not fit. */
const RECORD_BYTES_MAX = 9_000;
/** Podman reports the limit with four digits. */
const ROUNDING = 0.999;

/** @returns the size at which Podman replaces the file, or 0 if that cannot be read */
export async function sizeLimitOf(log: ContainerLog, signal: AbortSignal): Promise<number> {
  const found = await log.api
    .get(`/libpod/containers/${log.id}/json`, podmanInspect, signal)
    .catch(() => undefined);
  const [, size, unit = ''] =
    /^(-?[\d.]+)([kMGT]?)B$/.exec(found?.HostConfig.LogConfig.Size ?? '') ?? [];
  if (size === undefined) return 0;
  const bytes = Number(size) * 1_000 ** ['', 'k', 'M', 'G', 'T'].indexOf(unit);
  return bytes > 0 ? bytes : Number.POSITIVE_INFINITY;
}

/**
 * Keeps a `k8s-file` log readable after its container is removed. Podman's own follower polls the
 * file, and ends without an error if it is deleted with unread lines.
 */
export class PodmanLogFile {
  readonly #handle: FileHandle;
  readonly #limitBytes: number;

  private constructor(handle: FileHandle, limitBytes: number) {
    this.#handle = handle;
    this.#limitBytes = limitBytes;
  }

  /** @returns `undefined` if it is out of reach, or not a file of the engine's user */
  static async hold(log: ContainerLog, limitBytes: number): Promise<PodmanLogFile | undefined> {
    const handle = await open(log.path, O_PATH).catch(() => undefined);
    const stats = await handle?.stat().catch(() => undefined);
    // A user chooses the path, and could name another user's log.
    const { userId } = log.api;
    if (handle && stats?.isFile() && (userId === 0 || stats.uid === userId))
      return new PodmanLogFile(handle, limitBytes);
    await handle?.close();
    return undefined;
  }

  /**
   * @param stamp a time as the API reported it; the entries of that time get the same text
   * @returns `undefined` if it cannot be read, or a newer file may have replaced it
   */
  async tail(bytesMax: number, stamp: string | undefined): Promise<KeptOutput | undefined> {
    await using file = await open(`/proc/self/fd/${this.#handle.fd}`).catch(() => undefined);
    if (file === undefined) return undefined;
    const { size } = await file.stat();
    if (size + RECORD_BYTES_MAX > this.#limitBytes * ROUNDING) return undefined;
    const position = Math.max(0, size - bytesMax);
    const { buffer, bytesRead } = await file.read(Buffer.alloc(size - position), { position });
    const records = buffer.toString('latin1', 0, bytesRead).split('\n');
    const entries = records.slice(position > 0 ? 1 : 0).flatMap((record) => entryOf(record, stamp));
    return { entries, isWhole: position === 0 };
  }

  close(): void {
    this.#handle.close().catch(() => undefined);
  }
}

function entryOf(record: string, known: string | undefined): LogEntry[] {
  const [, stamp, stream, part, text] = RECORD.exec(record) ?? [];
  if (stamp === undefined) return [];
  return [
    {
      stream: stream === 'err' ? 1 : 0,
      stamp: known !== undefined && isSameTime(stamp, known) ? known : stamp,
      bytes: Buffer.from(part === 'F' ? `${text}\n` : `${text}`, 'latin1'),
    },
  ];
}

/** The file has nanoseconds, which the API omits in most versions. */
function isSameTime(exact: string, reported: string): boolean {
  const secondOf = (stamp: string): number => Math.floor(Date.parse(stamp) / 1_000);
  const fractionOf = (stamp: string): number => Number(/\.\d+/.exec(stamp)?.[0] ?? 0);
  if (secondOf(exact) !== secondOf(reported)) return false;
  return !reported.includes('.') || fractionOf(exact) === fractionOf(reported);
}

import { readFile } from 'node:fs/promises';
import { posix } from 'node:path';
import { isWithin } from './is-within';

/** A line of mountinfo; see proc_pid_mountinfo(5). */
export interface Mount {
  readonly device: string;
  /** The mounted directory within its file system. It is not `/` for a bind mount. */
  readonly root: string;
  readonly point: string;
  /** Whether each file has its own SELinux label. */
  readonly hasLabels?: boolean;
}

/** @param process a directory such as `/proc/self` */
export async function readMounts(process: string): Promise<Mount[]> {
  const lines = (await readFile(`${process}/mountinfo`, 'utf8')).split('\n').filter(Boolean);
  return lines.map((line) => {
    const [, , device = '', root = '', point = ''] = line.split(' ').map(unescaped);
    return { device, root, point, hasLabels: /,seclabel(?:,\S*)?$/.test(line) };
  });
}

/** A mount at this path or below it. */
export function mountWithin(path: string, mounts: readonly Mount[]): Mount | undefined {
  return mounts.find(({ point }) => isWithin(point, path));
}

/** The mount through which a path is resolved. */
export function holderOf(path: string, mounts: readonly Mount[]): Mount | undefined {
  return mounts
    .filter(({ point }) => isWithin(path, point))
    .toSorted((a, b) => a.point.length - b.point.length)
    .at(-1);
}

/**
 * A mount that shows the directory, or a part of it, somewhere else.
 * @param own the mounts through which the path is resolved
 */
export function bindMountOf(
  path: string,
  own: readonly Mount[],
  all: readonly Mount[],
): Mount | undefined {
  const holder = holderOf(path, own);
  if (holder === undefined) return undefined;
  const inner = posix.join(holder.root, posix.relative(holder.point, path));
  return all.find(({ device, root }) => device === holder.device && isWithin(root, inner));
}

function unescaped(field: string): string {
  return field.replace(/\\([0-7]{3})/g, (_, octal: string) =>
    String.fromCharCode(Number.parseInt(octal, 8)),
  );
}

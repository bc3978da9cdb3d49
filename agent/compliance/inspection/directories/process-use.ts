import { readdir, readFile, readlink } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { hasErrno } from '@/common/node/atomic-file';
import { failureReason } from '../../files/failure-reason';
import { isWithin } from '../../files/is-within';
import { type Mount, readMounts } from '../../files/mounts';

export interface ProcessUse {
  /** The paths in the directory that a process uses. */
  readonly paths: ReadonlySet<string>;
  /** Why other paths may be in use too. */
  readonly doubt?: string | undefined;
}

/**
 * Finds working directories, programs, open and mapped files, and arguments in a directory. An
 * interpreter closes its script, so only the arguments show it.
 * @param directory including the root
 */
export async function readProcessUse(root: string, directory: string): Promise<ProcessUse> {
  const paths = new Set<string>();
  const processes = await listProcesses(root);
  let doubt = processes.length === 0 ? '/proc lists no process' : undefined;
  for (const process of processes) {
    try {
      for (const path of await pathsOf(process, directory))
        if (isWithin(path, directory)) paths.add(path);
    } catch (error) {
      doubt ??= `process ${posix.basename(process)} cannot be inspected: ${failureReason(error)}`;
    }
  }
  return { paths, doubt };
}

/** The mounts of every mount namespace, such as those of containers. */
export async function readAllMounts(root: string): Promise<Mount[]> {
  const namespaces = new Map<string, string>();
  for (const process of await listProcesses(root))
    namespaces.set(await readlink(`${process}/ns/mnt`).catch(() => process), process);
  const all: Mount[][] = [];
  for (const process of namespaces.values()) all.push(await readMounts(process).catch(() => []));
  return all.flat();
}

async function listProcesses(root: string): Promise<string[]> {
  const names = await readdir(join(root, 'proc')).catch(() => []);
  return names.filter((name) => /^\d+$/.test(name)).map((name) => join(root, 'proc', name));
}

async function pathsOf(process: string, directory: string): Promise<string[]> {
  const link = (name: string): Promise<string> => unlessGone(readlink(`${process}/${name}`), '');
  const text = (name: string): Promise<string> =>
    unlessGone(readFile(`${process}/${name}`, 'utf8'), '');
  const cwd = await link('cwd');
  // A zombie, or a process that has just ended.
  if (cwd === '') return [];
  const descriptors = (await unlessGone(readdir(`${process}/fd`), [])).map((fd) => `fd/${fd}`);
  const links = await Promise.all(['exe', 'root', ...descriptors].map(link));
  const mapped = (await text('maps')).match(/\/.*/g) ?? [];
  const words = (await text('cmdline')).split('\0').filter(Boolean);
  // An argument can hold several paths, as a class path or a process title does.
  const embedded = words.flatMap((word) =>
    word
      .split(directory)
      .slice(1)
      .map((rest) => directory + rest.replace(/[\s:,;'")].*/s, '')),
  );
  return [cwd, ...links, ...mapped, ...embedded, ...words.map((word) => posix.resolve(cwd, word))];
}

async function unlessGone<Found>(read: Promise<Found>, fallback: Found): Promise<Found> {
  try {
    return await read;
  } catch (error) {
    if (hasErrno(error, 'ENOENT', 'ESRCH')) return fallback;
    throw error;
  }
}

import type { Host } from '@/agent/collectors/host';

const DELETED = ' (deleted)';
/** An executable mapping of a deleted file; see proc_pid_maps(5). */
const MAPPING = /^\S+ ..x. \S+ \S+ \d+ +(\/.*) \(deleted\)$/;
/** Where packages install programs. This excludes temporary files, memfd and shared memory. */
const INSTALLED = /^\/(?:usr|opt|s?bin|lib(?:32|x32|64)?)\//;
/** rpm and dpkg rename a file before they delete it. */
const RENAMED = /(?:;[\da-f]{8,}|\.dpkg-(?:new|tmp))$/;
/** Runtimes unpack or generate code in their own directory, load it and delete it. */
const GENERATED = /\/\.?(?:te?mp|cache|work)\/|\/(?:#\d+|orcexec\.\w+|ffi\w{6})$|\.tmp$/;

/**
 * The first program or library of a process that was replaced or removed on disk.
 * @returns `undefined` if there is none, or if the process has ended
 * @throws {HostFileError} if its mappings are unreadable
 */
export async function findReplacedFile(host: Host, pid: string): Promise<string | undefined> {
  let rest = '';
  try {
    // Streamed, because a database can have tens of megabytes of mappings.
    for await (const piece of host.stream(`/proc/${pid}/maps`)) {
      const text = rest + Buffer.from(piece).toString('latin1');
      rest = text.slice(text.lastIndexOf('\n') + 1);
      const file = text.includes(DELETED) ? replacedIn(host, text) : undefined;
      if (file !== undefined) return file;
    }
  } catch (error) {
    // Some kernels return ESRCH for kernel threads and zombies.
    const hasNoMemory = Object(Object(error).cause).code === 'ESRCH';
    if (!hasNoMemory && host.exists(`/proc/${pid}`)) throw error;
  }
  return undefined;
}

/** Whether a package may have installed the file. */
export function isInstalled(path: string): boolean {
  return INSTALLED.test(path) && !GENERATED.test(path);
}

export const JAVA_ARCHIVE = /\.[jwe]ar$/;

/**
 * The installed Java archives that a process holds open.
 * @throws {Error} if its open files are unreadable
 */
export function openArchives(host: Host, pid: string): { path: string; isReplaced: boolean }[] {
  const descriptors = host.list(`/proc/${pid}/fd`);
  if (descriptors.length === 0) throw new Error(`Cannot list /proc/${pid}/fd`);
  return descriptors
    .flatMap((name) => host.readLink(`/proc/${pid}/fd/${name}`) ?? [])
    .map((target) =>
      target.endsWith(DELETED)
        ? { path: target.slice(0, -DELETED.length).replace(RENAMED, ''), isReplaced: true }
        : { path: target, isReplaced: false },
    )
    .filter(({ path }) => JAVA_ARCHIVE.test(path) && isInstalled(path));
}

function replacedIn(host: Host, text: string): string | undefined {
  return text
    .split('\n')
    .flatMap((line) => MAPPING.exec(line)?.[1] ?? [])
    .map((path) => Buffer.from(path, 'latin1').toString().replace(RENAMED, ''))
    .find((path) => INSTALLED.test(path) && (!GENERATED.test(path) || host.exists(path)));
}

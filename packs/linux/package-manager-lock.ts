import type { Host } from '@/agent/collectors/host';

const LOCK = /^\/var\/lib\/dpkg\/lock(?:-frontend)?$|\/\.rpm\.lock$/;
/** A package manager takes its locks early, whereas a database may have thousands of files. */
const FILES_MAX = 200;

/** Whether dpkg, rpm or one of their front ends holds its lock; see proc_locks(5). */
export function isPackageManagerRunning(host: Host): boolean {
  const holders = (host.tryText('/proc/locks') ?? '').matchAll(/^\d+: \S+ +\S+ +WRITE +(\d+) /gm);
  return [...new Set([...holders].map(([, pid]) => pid))].some((pid) =>
    host
      .list(`/proc/${pid}/fd`)
      .toSorted((a, b) => Number(a) - Number(b))
      .slice(0, FILES_MAX)
      .some((file) => LOCK.test(host.readLink(`/proc/${pid}/fd/${file}`) ?? '')),
  );
}

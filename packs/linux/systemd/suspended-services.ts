import type { Host } from '@/agent/collectors/host';
import { runningServices, serviceTrees } from './service-groups';

/** Only the first processes of a service are examined. Its main process is among them. */
const PROCESSES_MAX = 3;

/** Services that are frozen by their cgroup, or whose main process was stopped by a signal. */
export function suspendedServices(host: Host): string[] {
  const trees = host.exists('/run/systemd/system') ? serviceTrees(host) : undefined;
  if (trees === undefined) return [];
  // Other processes may be the jobs of a user who logged in through the service.
  const isStoppedDaemon = (pid: string): boolean =>
    /\) T 1 [^)]*$/.test(host.tryText(`/proc/${pid}/stat`) ?? '');
  return [...runningServices(host, trees)].flatMap(([name, path]) => {
    const read = (file: string): string => host.tryText(`${trees.units}${path}/${file}`) ?? '';
    const isFrozen = trees.version === 2 && /^frozen 1$/m.test(read('cgroup.events'));
    const pids = read('cgroup.procs').split('\n', PROCESSES_MAX).filter(Boolean);
    return isFrozen || pids.some(isStoppedDaemon) ? name : [];
  });
}

import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { run } from './run';

const REMOVE = 'for path; do [ ! -d "$path" ] || find "$path" -depth -type d -delete; done';

/**
 * One cgroup per host, below this process's. In a shared one, hosts see each other's units.
 * @param options.hasControllers also in each controller of cgroup v1, for a container engine
 */
export function hostCgroup(name: string, { hasControllers = false } = {}) {
  const isHybrid = existsSync('/sys/fs/cgroup/systemd');
  const directories = [...readFileSync('/proc/self/cgroup', 'utf8').matchAll(/^\d+:(.*?):(.*)$/gm)]
    .filter(([, controller]) => hasControllers || !controller || controller === 'name=systemd')
    .map(([, controller = '', path = '']) => {
      const mount = controller.replace('name=', '') || (isHybrid ? 'unified' : '');
      return join('/sys/fs/cgroup', mount, path, name);
    });
  return {
    /** A script that moves its shell into the cgroup. */
    enter: directories.map(enter).join('\n'),
    remove: () => run('sh', ['-ec', REMOVE, 'sh', ...directories]),
  };
}

function enter(path: string): string {
  // A new cpuset accepts no process until it has CPUs and memory nodes.
  const inherited = path.startsWith('/sys/fs/cgroup/cpuset/') ? ['cpuset.cpus', 'cpuset.mems'] : [];
  return [
    `mkdir -p '${path}'`,
    ...inherited.map((file) => `cat '${dirname(path)}/${file}' >'${path}/${file}'`),
    `echo $$ >'${path}/cgroup.procs'`,
  ].join('; ');
}

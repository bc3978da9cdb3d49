import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from './run';

/** One cgroup per host, below this process's. In a shared one, hosts see each other's units. */
export function hostCgroup(name: string) {
  const own = readFileSync('/proc/self/cgroup', 'utf8');
  const below = (mount: string, line: RegExp) =>
    join('/sys/fs/cgroup', mount, line.exec(own)?.[1] ?? '', name);
  const directories = existsSync('/sys/fs/cgroup/systemd')
    ? [below('systemd', /:name=systemd:(.*)/), below('unified', /^0::(.*)/m)]
    : [below('', /^0::(.*)/m)];
  return {
    /** A script that moves its shell into the cgroup. */
    enter: directories
      .map((path) => `mkdir -p '${path}'; echo $$ >'${path}/cgroup.procs'`)
      .join('\n'),
    remove: () => run('find', [...directories, '-depth', '-type', 'd', '-delete']),
  };
}

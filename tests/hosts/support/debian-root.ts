import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { must } from './run';

/** The init system. `ssh` is systemd with OpenSSH and sudo. */
export type RootKind = 'systemd' | 'init' | 'openrc' | 'ssh';

const CACHE = join(homedir(), '.cache', 'opsbro-hosts');
const ALWAYS = ['curl', 'ca-certificates', 'iproute2', 'procps'];
const INIT: Record<RootKind, readonly string[]> = {
  systemd: ['systemd', 'systemd-sysv'],
  ssh: ['openssh-server', 'sudo'],
  init: ['sysvinit-core'],
  openrc: ['sysvinit-core'],
};

/**
 * A minimal Debian 12 without Node, built once by debootstrap and cached. It is the read-only lower
 * layer of every test host.
 * @returns its directory
 */
export async function debianRoot(kind: RootKind): Promise<string> {
  const directory = join(CACHE, `bookworm-${kind}`);
  if (existsSync(directory)) return directory;
  mkdirSync(CACHE, { recursive: true });
  const draft = `${directory}.draft`;
  rmSync(draft, { recursive: true, force: true });
  // On a loaded machine, these steps take longer than `must` allows.
  const patiently = promisify(execFile);
  if (kind === 'ssh') {
    await patiently('cp', ['-a', await debianRoot('systemd'), draft]);
    const install = ['apt-get', 'install', '-y', '--no-install-recommends', ...INIT.ssh];
    await patiently('chroot', [draft, ...install]);
  } else {
    const packages = [...INIT[kind], ...ALWAYS].join(',');
    await patiently('debootstrap', [
      '--variant=minbase',
      `--include=${packages}`,
      'bookworm',
      draft,
    ]);
  }
  if (kind === 'openrc') {
    // It replaces sysv-rc, which debootstrap cannot do.
    const install = ['apt-get', 'install', '-y', '--no-install-recommends', 'openrc'];
    await must('chroot', draft, ...install);
  }
  await must('chroot', draft, 'apt-get', 'clean');
  renameSync(draft, directory);
  return directory;
}

import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { must } from './run';

const CACHE = join(homedir(), '.cache', 'opsbro-hosts');
const TOOLS = ['dnf', 'zypper', 'pacman-package-manager', 'rpm', 'createrepo-c', 'gnupg'];

/**
 * A root with Debian's builds of other distributions' package managers, and its own removed. Built
 * once by debootstrap and cached.
 * @returns its directory
 */
export async function otherRoot(): Promise<string> {
  const directory = join(CACHE, 'bookworm-others');
  if (existsSync(directory)) return directory;
  mkdirSync(CACHE, { recursive: true });
  const draft = `${directory}.draft`;
  rmSync(draft, { recursive: true, force: true });
  await must('debootstrap', '--variant=minbase', 'bookworm', draft);
  const install = ['apt-get', 'install', '-y', '--no-install-recommends', ...TOOLS];
  await must('chroot', draft, 'env', 'DEBIAN_FRONTEND=noninteractive', ...install);
  await must('chroot', draft, 'apt-get', 'clean');
  for (const path of ['usr/bin/apt-get', 'var/lib/dpkg', 'var/lib/pacman', 'var/lib/apt']) {
    rmSync(join(draft, path), { recursive: true, force: true });
  }
  mkdirSync(join(draft, 'etc/rpm'), { recursive: true });
  // Use the database path of RPM distributions instead of the caller's home directory.
  writeFileSync(join(draft, 'etc/rpm/macros'), '%_dbpath /var/lib/rpm\n%__gpg /usr/bin/gpg\n');
  mkdirSync(join(draft, 'var/lib/rpm'), { recursive: true });
  renameSync(draft, directory);
  return directory;
}

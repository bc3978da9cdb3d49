import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cachedRoot, extendRoot } from './debian-root';

const TOOLS = ['dnf', 'zypper', 'pacman-package-manager', 'rpm', 'createrepo-c', 'gnupg'];

/**
 * A root with Debian's builds of other distributions' package managers, and its own removed. Built
 * once and cached.
 * @returns its directory
 */
export function otherRoot(): Promise<string> {
  return cachedRoot('others', build);
}

async function build(draft: string): Promise<void> {
  await extendRoot(draft, TOOLS);
  for (const path of ['usr/bin/apt-get', 'var/lib/dpkg', 'var/lib/pacman', 'var/lib/apt']) {
    rmSync(join(draft, path), { recursive: true, force: true });
  }
  mkdirSync(join(draft, 'etc/rpm'), { recursive: true });
  // Use the database path of RPM distributions instead of the caller's home directory.
  writeFileSync(join(draft, 'etc/rpm/macros'), '%_dbpath /var/lib/rpm\n%__gpg /usr/bin/gpg\n');
  mkdirSync(join(draft, 'var/lib/rpm'), { recursive: true });
}

import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bootstrappedRoot, cachedRoot, extendRoot } from './debian-root';

const TOOLS = ['dnf', 'zypper', 'pacman-package-manager', 'rpm', 'createrepo-c', 'gnupg'];
const NEWER_TOOLS = [
  ...['dnf5', 'rpm', 'createrepo-c', 'gnupg'],
  ...['rust-coreutils', 'sudo-rs', 'openssh-server', 'openssh-client', 'acl', 'attr'],
];

/**
 * A root with Debian's builds of other distributions' package managers, and its own removed. Built
 * once and cached.
 * @returns its directory
 */
export function otherRoot(): Promise<string> {
  return cachedRoot('others', async (draft) => {
    await extendRoot(draft, TOOLS);
    useRpm(draft);
  });
}

/** The same from Debian 14, which has dnf 5, rpm 6, uutils and sudo-rs. */
export function newerRoot(): Promise<string> {
  const build = async (draft: string) => {
    await extendRoot(draft, NEWER_TOOLS, bootstrappedRoot('forky'));
    useRpm(draft);
    // Debian enables this plugin, which copies each download into a local repository.
    rmSync(join(draft, 'etc/dnf/libdnf5-plugins/local.conf'), { force: true });
    symlinkSync('dnf5', join(draft, 'usr/bin/dnf'));
  };
  return cachedRoot('others', build, 'forky');
}

function useRpm(draft: string): void {
  for (const path of ['usr/bin/apt-get', 'var/lib/dpkg', 'var/lib/pacman', 'var/lib/apt']) {
    rmSync(join(draft, path), { recursive: true, force: true });
  }
  mkdirSync(join(draft, 'etc/rpm'), { recursive: true });
  // Use the database path of RPM distributions instead of the caller's home directory.
  writeFileSync(join(draft, 'etc/rpm/macros'), '%_dbpath /var/lib/rpm\n%__gpg /usr/bin/gpg\n');
  mkdirSync(join(draft, 'var/lib/rpm'), { recursive: true });
}

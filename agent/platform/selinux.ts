import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';

const BOOLEANS = '/sys/fs/selinux/booleans';
/** Only the reference policy has it, which Debian and Ubuntu use. */
const ALLOW_EXECMEM = `${BOOLEANS}/allow_execmem`;

/** A container may see the kernel's files, but has no policy of its own. */
export function hasSelinux(root = '/'): boolean {
  return ['sys/fs/selinux/enforce', 'etc/selinux/config'].every((path) =>
    existsSync(join(root, path)),
  );
}

/** Whether the loaded policy denies executable memory, even if it is not enforced yet. */
export function deniesExecutableMemory(): boolean {
  const stateOf = (path: string): string | undefined => {
    try {
      return readFileSync(path, 'utf8')[0];
    } catch {
      return undefined;
    }
  };
  return stateOf(ALLOW_EXECMEM) === '0' || stateOf(`${BOOLEANS}/deny_execmem`) === '1';
}

/**
 * Asks the kernel to run the shell's next program in the shell's own domain. The reference policy
 * otherwise gives a service's `journalctl` and `mount` the domains of their work at boot, in which
 * they can neither read the journal nor hide a directory. The policy decides whether to allow it.
 */
export const KEEP_DOMAIN: string = `[ ! -e ${ALLOW_EXECMEM} ] ||
  { read -r domain </proc/self/attr/current || :; printf %s "$domain" >/proc/self/attr/exec; } 2>/dev/null || :`;

/** The command line to start, which differs only for `journalctl`; see `KEEP_DOMAIN`. */
export function withJournalAccess(words: readonly string[]): readonly string[] {
  const needsDomain = basename(words[0] ?? '') === 'journalctl' && existsSync(ALLOW_EXECMEM);
  return needsDomain ? ['/bin/sh', '-c', `${KEEP_DOMAIN}; exec "$@"`, 'sh', ...words] : words;
}

import { fingerprintOf, parseAuthorizedKey } from '@/agent/collectors/service/authorized-key';
import { withoutSudoUser } from '../inspection/formats/sudoers-users';
import type { MachineView } from '../inspection/machine-view';
import { withoutJobsOf } from '../inspection/users/user-files';
import { pathObject } from './claims';

/** The access that a rule ends. It overrides every rule that would restore it. */
export type RemovedAccess =
  | { readonly is: 'deleted' | 'locked'; readonly account: string }
  | {
      readonly is: 'revoked';
      /** `undefined` for all accounts. */
      readonly account: string | undefined;
      readonly fingerprints: ReadonlySet<string>;
      /** The files from which sshd reads these accounts' keys, after following links. */
      readonly findKeyFiles: (machine: MachineView) => Promise<ReadonlySet<string>>;
      /** Asked only about a file that would have one of the keys. */
      readonly isKeyFile?: (path: string) => boolean;
    };

export function isDeleted(account: string, removed: RemovedAccess): boolean {
  return removed.is === 'deleted' && removed.account === account;
}

export function isRevokedKey(line: string, removed: RemovedAccess): boolean {
  if (removed.is !== 'revoked') return false;
  const key = parseAuthorizedKey(line);
  return key !== undefined && removed.fingerprints.has(fingerprintOf(key.blob));
}

/** A file's text without the keys, sudo entries and jobs that the removal takes out of it. */
export function textWithoutAccess(file: string, text: string, removed: RemovedAccess): string {
  const path = pathObject(file);
  if (removed.is === 'revoked') {
    if (!text.includes('AAAA')) return text;
    const left = text.replace(/^.+\n?/gm, (line) =>
      isRevokedKey(line.trim(), removed) ? '' : line,
    );
    return left !== text && removed.isKeyFile?.(path) ? left : text;
  }
  if (removed.is !== 'deleted') return text;
  if (/^\/etc\/sudoers(?:-rs)?(?:$|\.d\/)/.test(path))
    return withoutSudoUser(text, [removed.account]).text;
  return /^\/etc\/(?:crontab$|cron\.d\/)/.test(path) ? withoutJobsOf(removed.account, text) : text;
}

/**
 * A file rule without the removed access in the text that it writes.
 * @param isWhole the text is the whole file, and not a part that may remain empty
 */
export function fileWithoutAccess<Key extends string, Wanted extends { readonly file: string }>(
  wanted: Wanted & { readonly [Text in Key]?: string | undefined },
  key: Key,
  removed: RemovedAccess,
  isWhole: boolean,
): Wanted | undefined {
  const text: string = wanted[key] ?? '';
  const left = textWithoutAccess(wanted.file, text, removed);
  if (left === text) return wanted;
  // The removal deletes a sudoers file without entries, and the other keys of a key file must go.
  const keepsEmpty = isWhole && removed.is === 'revoked';
  return left.trim() === '' && !keepsEmpty ? undefined : { ...wanted, [key]: left };
}

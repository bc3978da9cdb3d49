import { DAY_MS } from '@/common/base/duration';
import { systemClock } from '@/common/node/system-clock';
import { COMPLIANT, type Finding, manualFinding } from '../../definitions/define-rule-type';
import type { FileReader } from '../../files/file-reader';
import { isAlpine } from '../is-alpine';
import { linesOf } from '../text-finding';
import { userCommand } from './user-command';

/** A locked password alone still allows SSH keys, sudo and cron; see usermod(8). */
export const EXPIRE: readonly string[] = ['--expiredate', '1'];

/** No password is valid. Unlike the default `!`, it does not make sshd without PAM refuse keys. */
export const NO_PASSWORD: readonly string[] = ['--password', '*'];

/** An account's password field in /etc/shadow, its expiry date in days, and whether that has passed. */
export async function shadowEntryOf(
  name: string,
  files: FileReader,
): Promise<{ readonly password: string; readonly expiry: string; readonly isExpired: boolean }> {
  const line = linesOf((await files.text('/etc/shadow')) ?? '').find((each) =>
    each.startsWith(`${name}:`),
  );
  const { 1: password = '', 7: expiry = '' } = line?.split(':') ?? [];
  const isExpired = /^\d+$/.test(expiry) && Number(expiry) * DAY_MS <= systemClock.wallMs();
  return { password, expiry, isExpired };
}

export async function lockFinding(
  name: string,
  locked: boolean,
  files: FileReader,
): Promise<Finding> {
  const { password, expiry, isExpired } = await shadowEntryOf(name, files);
  const finding = (expected: string, found: string, options: readonly string[]): Finding => ({
    differences: [{ what: `account of user ${name}`, expected, found }],
    changes: [userCommand(name, ['usermod', ...options, '--', name])],
  });
  if (locked) {
    // Some programs read an expiry date of 0 as "never".
    const isLocked = isExpired && Number(expiry) > 0 && /^[!*]/.test(password);
    if (!isLocked) return finding('locked', 'not locked', ['--lock', ...EXPIRE]);
    return shadowedFinding(name, files);
  }
  // "!" without a hash is an account that has no password.
  const options = [
    ...(/^!+[^!*]/.test(password) ? ['--unlock'] : []),
    ...(/^!+\*?$/.test(password) && (await isAlpine(files)) ? NO_PASSWORD : []),
    ...(isExpired ? ['--expiredate', '-1'] : []),
  ];
  return options.length === 0 ? COMPLIANT : finding('not locked', 'locked', options);
}

/** PAM reads /etc/shadow only for an account whose password in /etc/passwd is `x`. */
async function shadowedFinding(name: string, files: FileReader): Promise<Finding> {
  const lines = linesOf((await files.text('/etc/passwd')) ?? '');
  const line = lines.find((each) => each.trimStart().startsWith(`${name}:`));
  if (line?.split(':')[1] === 'x') return COMPLIANT;
  return manualFinding(
    [{ what: `password of user ${name} in /etc/passwd`, expected: 'x', found: 'another value' }],
    'the lock in /etc/shadow has no effect; run pwconv',
  );
}

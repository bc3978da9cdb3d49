import { DAY_MS } from '@/common/base/duration';
import { systemClock } from '@/common/node/system-clock';
import { COMPLIANT, type Finding, manualFinding } from '../../definitions/define-rule-type';
import type { FileReader } from '../../files/file-reader';
import { linesOf } from '../text-finding';
import { userCommand } from './user-command';

/** A locked password alone still allows SSH keys, sudo and cron; see usermod(8). */
export const EXPIRE: readonly string[] = ['--expiredate', '1'];

export async function lockFinding(
  name: string,
  locked: boolean,
  files: FileReader,
): Promise<Finding> {
  const line = linesOf((await files.text('/etc/shadow')) ?? '').find((each) =>
    each.startsWith(`${name}:`),
  );
  const { 1: password = '', 7: expiry = '' } = line?.split(':') ?? [];
  const isExpired = /^\d+$/.test(expiry) && Number(expiry) * DAY_MS <= systemClock.wallMs();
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

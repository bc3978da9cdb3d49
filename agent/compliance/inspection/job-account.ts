import { DAY_MS } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import { systemClock } from '@/common/node/system-clock';
import { COMPLIANT, type Finding, manualFinding } from '../definitions/define-rule-type';
import { readConfiguration } from './configuration-files';
import type { MachineView } from './machine-view';
import { failureOf } from './program-answers';
import { linesOf } from './text-finding';

const GETENT_NOT_FOUND = 2;

/** Drift if a job's user exists neither locally nor in a directory service. */
export async function missingUserFinding(user: string, machine: MachineView): Promise<Finding> {
  const { users } = await machine.accounts();
  if (user === 'root' || users.some(({ name }) => name === user)) return COMPLIANT;
  const exit = await machine.ask(['getent', 'passwd', user], { inputs: '' });
  if (exit.is === 'failed' || ![0, GETENT_NOT_FOUND].includes(exit.code))
    throw new AppError('INVALID', `cannot look up the user ${user}: ${failureOf(exit)}`);
  return manualFinding(
    exit.code === 0 ? [] : [{ what: `user ${user}`, expected: 'an account', found: 'nothing' }],
    'the job cannot run; add a user rule before this one',
  );
}

/** Drift if PAM refuses to start a user's cron jobs. It has no read-only query. */
export async function expiredUserFinding(user: string, { files }: MachineView): Promise<Finding> {
  const [shadow, ...services] = await readConfiguration(
    ['/etc/shadow', '/etc/pam.d/cron', '/etc/pam.d/crond'],
    files,
  );
  if (services.every(({ text }) => text === '')) return COMPLIANT;
  const line = linesOf(shadow?.text ?? '').find((each) => each.startsWith(`${user}:`)) ?? '';
  const [, , changed, , maximum, , , expires] = line.split(':').map((day) => Number(day || -1));
  const today = Math.floor(systemClock.wallMs() / DAY_MS);
  const drift = (found: string): Finding =>
    manualFinding(
      [{ what: `user ${user}`, expected: 'an account that may run jobs', found }],
      `cron does not start its jobs; see "chage --list ${user}"`,
    );
  if (changed === undefined || maximum === undefined || expires === undefined) return COMPLIANT;
  if (expires >= 0 && today >= expires) return drift('an expired account');
  const isAged = changed > 0 && maximum >= 0 && today - changed > maximum;
  return changed === 0 || isAged ? drift('an expired password') : COMPLIANT;
}

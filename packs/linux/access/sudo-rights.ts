import { clipped } from '@/common/base/text';
import type { SudoRight, Verdict } from '@/common/fleet/host-account';
import { Accounts } from '../privileges/accounts';
import { granteesOf, mayApply } from '../privileges/sudo-grants';
import { sudoersLines } from '../privileges/sudoers-lines';
import { type SudoCommand, sudoRules } from '../privileges/sudoers-rules';
import type { TrackedFiles } from '../privileges/tracked-files';
import type { LocalUser } from './local-users';

export interface UserSudo {
  readonly sudo: readonly SudoRight[];
  readonly admin: Verdict;
}

/** Settings with which a rule may need another user's password, or may not apply at this time. */
const CONDITIONAL = /^Defaults.*[\s,](?:root|target|runas)pw\b|\bNOT(?:BEFORE|AFTER)\s*=/;

/** Reads sudoers once, and returns what `sudo -l -U` lists for a user. */
export function readSudoRights(
  files: TrackedFiles,
  hostname: string,
): (user: LocalUser) => UserSudo {
  const accounts = new Accounts(files);
  const lines = sudoersLines(files, hostname);
  const isConditional = lines.some(({ text }) => CONDITIONAL.test(text));
  const rules = sudoRules(lines)
    .filter(({ hosts }) => mayApply(hosts, hostname))
    .map(({ users, hosts, commands }) => ({
      commands,
      grantees: granteesOf(users, accounts),
      excluded: granteesOf(
        users.filter((each) => each.startsWith('!')).map((each) => each.slice(1)),
        accounts,
      ),
      // Addresses, patterns and netgroups are not resolved.
      isCertain: !isConditional && hosts.every((host) => /^!?(?![\d.]+$)[\w.-]+$/.test(host)),
    }));
  return ({ name, uid, password }) => {
    if (uid === 0) return { sudo: [], admin: 'yes' };
    const own = rules
      .filter(
        ({ grantees, excluded }) =>
          grantees.has(name) || (grantees.has('ALL') && !excluded.has(name)),
      )
      .flatMap(({ commands, isCertain }) => commands.map((each) => ({ ...each, isCertain })));
    const last = own.findLast(({ command, runAs }) => /^!?ALL$/.test(command) && isAsRoot(runAs));
    const sudo = own.map(rightOf);
    if (last?.command !== 'ALL') return { sudo, admin: 'no' };
    // With a locked password, sudo may still work through PAM or `!authenticate`.
    const isUsable = last.isCertain && (!last.needsPassword || password === 'set');
    return { sudo, admin: isUsable ? 'yes' : 'unknown' };
  };
}

function isAsRoot(runAs: readonly string[]): boolean {
  return runAs.findLast((target) => /^!?(?:ALL|root|#0)$/.test(target))?.startsWith('!') === false;
}

function rightOf({ command, runAs, needsPassword }: SudoCommand): SudoRight {
  const [program = '', ...rest] = command.replace(/^(!?)(?:sha\d+:\S+ )+/, '$1').split(' ');
  const users = runAs.filter((target) => !target.startsWith(':'));
  return {
    command: clipped(`${program}${rest.length > 0 ? ' …' : ''}`, 120) || '…',
    runAs: clipped((users.length > 0 ? users : runAs).join(', '), 60),
    needsPassword,
  };
}

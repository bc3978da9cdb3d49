import {
  type ListedCommand,
  parseSudoListing,
  type SudoListing,
} from '@/agent/collectors/service/sudo-listing';
import { grouped } from '@/common/base/grouped';
import {
  COMPLIANT,
  doubtfulFinding,
  type Finding,
  joinFindings,
  manualFinding,
} from '../definitions/define-rule-type';
import type { Accounts } from './accounts';
import { parseGrants, type SudoGrant } from './formats/sudoers-grants';
import type { MachineView } from './machine-view';
import { type AskProgram, failureOf } from './program-answers';
import type { SudoPolicy } from './sudo-policy';

/** Each query starts a process. */
const MEMBERS_MAX = 16;
const PLAIN_COMMAND = /^\/[\w./-]*\w(?: [\w@./=-]+)*$/;

/** Asks sudo whether the entry's grants are in effect. A later entry can override them. */
export async function grantsFinding(
  entry: string,
  { inputs }: SudoPolicy,
  machine: MachineView,
): Promise<Finding> {
  const ask: AskProgram = (words) => machine.ask(words, { inputs, isPrivileged: true });
  const accounts = await machine.accounts();
  const grants = parseGrants(entry).flatMap((grant) =>
    usersOf(grant.who, accounts).map((who) => ({ ...grant, who })),
  );
  const findings: Finding[] = [];
  for (const [user, own] of grouped(grants, ({ who }) => who)) {
    const listing = await listingOf(user, ask);
    if (!('commands' in listing)) return joinFindings([...findings, listing]);
    for (const [at, grant] of own.entries()) {
      // The entry itself may withdraw a grant.
      const later = own.slice(at + 1);
      if ([grant, ...later].some(({ command }) => command.startsWith('!'))) continue;
      findings.push(await permissionFinding(grant, listing, ask));
      if (later.every((each) => each.isPasswordless))
        findings.push(passwordFinding(grant, listing));
    }
  }
  return joinFindings(findings);
}

/** The sudo rights of a user who could not be removed, such as through a group. */
export async function remainingRightsFinding(user: string, machine: MachineView): Promise<Finding> {
  const listing = await listingOf(user, (words) => machine.ask(words, { isPrivileged: true }));
  if (!('commands' in listing) || listing.commands.length === 0) return COMPLIANT;
  const difference = { what: `sudo -l -U ${user}`, expected: 'no rights', found: 'rights' };
  return { differences: [difference], changes: [] };
}

function usersOf(who: string, { users, groups }: Accounts): string[] {
  const group = groups.find(({ name }) => `%${name}` === who);
  return users
    .filter(
      ({ name, gid }) =>
        [name, 'ALL'].includes(who) || gid === group?.gid || group?.members.includes(name),
    )
    .map(({ name }) => name)
    .slice(0, MEMBERS_MAX);
}

async function listingOf(user: string, ask: AskProgram): Promise<SudoListing | Finding> {
  const exit = await ask(['sudo', '-n', '-ll', '-U', user]);
  const listing = exit.is === 'ended' ? parseSudoListing(exit.stdout) : undefined;
  return listing ?? doubtfulFinding(`sudo -l -U ${user} failed: ${failureOf(exit)}`);
}

function appliesTo({ target }: SudoGrant, { users }: ListedCommand): boolean {
  return (users.includes(target) || users.includes('ALL')) && !users.includes(`!${target}`);
}

function overridden({ who, command }: SudoGrant, expected: string, found: string): Finding {
  return manualFinding(
    [{ what: `sudo ${command.split(' ')[0]} for ${who}`, expected, found }],
    `another entry or policy takes precedence; see "sudo -l -U ${who}"`,
  );
}

async function permissionFinding(
  grant: SudoGrant,
  { commands }: SudoListing,
  ask: AskProgram,
): Promise<Finding> {
  const { who, target, command } = grant;
  if (commands.length === 0) return overridden(grant, 'allowed', 'denied');
  const listedAt = commands.findLastIndex(
    (each) => each.command === command && appliesTo(grant, each),
  );
  const hasException = commands.slice(listedAt + 1).some((each) => each.command.startsWith('!'));
  const isPlain = command === 'ALL' || PLAIN_COMMAND.test(command);
  if (!hasException && (listedAt >= 0 || !isPlain)) return COMPLIANT;
  if (!isPlain)
    return doubtfulFinding(`another entry may deny ${command}; see "sudo -l -U ${who}"`);
  const words = command === 'ALL' ? ['/bin/true'] : command.split(' ');
  const exit = await ask(['sudo', '-n', '-l', '-U', who, '-u', target, '--', ...words]);
  if (exit.is === 'ended' && exit.code === 0) return COMPLIANT;
  // sudo denies silently. It explains other failures, such as a command that is not installed.
  const isDenied =
    exit.is === 'ended' &&
    exit.code === 1 &&
    /^(?:.*unable to resolve host.*\n)*$/.test(exit.stderr);
  if (isDenied) return overridden(grant, 'allowed', 'denied');
  return doubtfulFinding(`sudo -l -U ${who} failed: ${failureOf(exit)}`);
}

/** The last matching command decides whether sudo asks for a password. */
function passwordFinding(grant: SudoGrant, { commands, defaults }: SudoListing): Finding {
  if (!grant.isPasswordless) return COMPLIANT;
  const asks = ({ options }: ListedCommand): boolean =>
    options.includes('authenticate') || ![...options, ...defaults].includes('!authenticate');
  // sudo escapes arguments, and lists an alias as its members.
  const plain = (command: string): string => command.replaceAll('\\', '');
  const isAlias = /^(?!ALL$)[A-Z]/.test(grant.command);
  const listed = commands.filter((each) => appliesTo(grant, each));
  const at = listed.findLastIndex(
    (each) => !asks(each) && (isAlias || plain(each.command) === plain(grant.command)),
  );
  const covering = ['ALL', plain(grant.command), grant.command.split(' ')[0]];
  const covers = ({ command }: ListedCommand): boolean => covering.includes(plain(command));
  const decisive = listed
    .slice(at + 1)
    .findLast((each) => covers(each) || mayMatch(each.command, grant.command));
  if (at >= 0 && (decisive === undefined || !asks(decisive))) return COMPLIANT;
  if (at >= 0 && decisive && covers(decisive))
    return overridden(grant, 'no password', 'a password');
  return doubtfulFinding(
    `sudo may ask for a password for ${grant.command}; see "sudo -l -U ${grant.who}"`,
  );
}

/** Compares the part before a wildcard or a regular expression, or a directory. */
function mayMatch(pattern: string, command: string): boolean {
  const prefix = /^[^*?[^]*(?=[*?[^])|^\S*\/$/.exec(pattern)?.[0];
  return prefix !== undefined && command.startsWith(prefix);
}

import type { ListedCommand, SudoListing } from '@/agent/collectors/service/sudo-listing';
import { clipped } from '@/common/base/text';
import type { GapCause, SudoRight } from '@/common/fleet/host-account';
import { type SudoersLine, sudoersLines } from '../privileges/sudoers-lines';
import { sudoRules } from '../privileges/sudoers-rules';
import type { AccessSources } from './access-sources';
import { allOf, anyOf, certain, type Finding, not, type Unknown, unknown } from './finding';
import type { LocalUser } from './local-users';
import { SHELL } from './login-shell';
import { askSudo } from './sudo-answers';
import {
  doubtfulDefaults,
  isLocalHostList,
  policyDoubt,
  sourceOf,
  sudoRsDoubt,
} from './sudoers-doubts';

export interface UserSudo {
  readonly sudo: readonly SudoRight[];
  readonly admin: Finding;
}

export interface SudoRights {
  of(user: LocalUser): UserSudo;
  readonly gaps: readonly GapCause[];
  /** Whether sudo has yet to be asked about some accounts. */
  readonly isPartial: boolean;
}

const PROGRAMS = [
  '/usr/local/bin/sudo',
  '/usr/bin/sudo',
  '/bin/sudo',
  '/usr/bin/sudo-rs',
  '/run/wrappers/bin/sudo',
];
const SETUID = 0o4000;
/** Entry options that do not limit a command. */
const HARMLESS_OPTION =
  /^(?:!?(?:authenticate|setenv|log_input|log_output|mail_all_cmnds|sudoedit_follow)|!noexec|!intercept)$/;

const ROOT: UserSudo = { sudo: [], admin: 'yes' };

/** What `sudo -l -U` lists for each account, and whether that makes it an administrator. */
export async function readSudoRights(sources: AccessSources): Promise<SudoRights> {
  const { host, files, services, signal } = sources;
  const program = PROGRAMS.find((path) => files.permissions(path) !== undefined);
  if (program === undefined)
    return {
      of: ({ uid }) => (uid === 0 ? ROOT : { sudo: [], admin: 'no' }),
      gaps: [],
      isPartial: false,
    };
  const lines = sudoersLines(files, host.hostname);
  const users = sources.users.filter(({ uid }) => uid !== 0);
  const { answerOf, isPartial } = await askSudo(host, files, { program, lines, users, signal });
  const isSudoRs = /cargo|-rs$/.test(sources.paths.resolve(program) ?? '');
  const doubt =
    policyDoubt(files, lines, services) ??
    hostDoubt(lines, host.hostname) ??
    (isSudoRs ? sudoRsDoubt(lines) : undefined) ??
    secondPolicyDoubt(sources, isSudoRs);
  const adminOf = adminJudge(sources, lines, program);
  const failure = users.map(answerOf).find((answer) => 'cause' in answer);
  return {
    isPartial,
    gaps: [
      ...(doubt ? [{ gap: 'sudo-directory', text: doubt.cause } as const] : []),
      ...(failure ? [{ gap: 'sudo-directory', text: failure.cause } as const] : []),
    ],
    of(user) {
      if (user.uid === 0) return ROOT;
      const answer = answerOf(user);
      if ('cause' in answer) return { sudo: [], admin: answer };
      const sudo = answer.commands.map((listed) => {
        const users = listed.users.map((name) => (name === answer.asked ? user.name : name));
        return rightOf({ ...listed, users }, answer);
      });
      return { sudo, admin: doubt ?? services.accounts ?? user.doubt ?? adminOf(user, answer) };
    },
  };
}

/** With its own file, sudo-rs has another policy than sudo, and a user can run either program. */
function secondPolicyDoubt({ files }: AccessSources, isSudoRs: boolean): Unknown | undefined {
  const other = isSudoRs ? '/usr/bin/sudo.ws' : '/usr/bin/sudo-rs';
  const hasBoth = [other, '/etc/sudoers-rs'].every((path) => files.permissions(path) !== undefined);
  return hasBoth ? unknown(other, 'a second sudo with another policy is not asked') : undefined;
}

/** sudo is asked without a network, so it may miss a rule for this host's address or DNS name. */
function hostDoubt(lines: readonly SudoersLine[], hostname: string): Unknown | undefined {
  const bound = (text: string): string[] => /^Defaults@(\S+)/.exec(text)?.[1]?.split(',') ?? [];
  const line =
    sudoRules(lines).find(({ hosts }) => !isLocalHostList(hosts, hostname)) ??
    lines.find(({ text }) => !isLocalHostList(bound(text), hostname));
  return line && unknown(sourceOf(line), 'hosts given by address or domain are not evaluated');
}

function adminJudge(
  { files, users, pam }: AccessSources,
  lines: readonly SudoersLine[],
  program: string,
): (user: LocalUser, listing: SudoListing) => Finding {
  const roots = users.filter(({ uid }) => uid === 0);
  const doubtful = doubtfulDefaults(lines);
  const { mode = 0, uid } = files.permissions(program) ?? {};
  const canStart =
    uid === 0 && mode & SETUID && mode & 0o001 ? 'yes' : unknown(program, 'unusual owner or mode');
  const notEvaluated = (word: string): Unknown => {
    const line = lines.find(({ text }) => text.toLowerCase().includes(word.toLowerCase()));
    return unknown(line ? sourceOf(line) : 'sudo -l', `${word} is not evaluated`);
  };

  function decide(user: LocalUser, listing: SudoListing, root: LocalUser): Finding {
    const asRoot = listing.commands
      .map((listed) => ({ ...listed, applies: isTarget(listed.users, root, notEvaluated) }))
      .filter(({ applies }) => applies !== 'no');
    const at = asRoot.findLastIndex(({ command }) => /^!?ALL$/.test(command));
    const last = asRoot[at];
    const isAllowed = last?.command === 'ALL';
    // A later pattern may allow or deny everything, or make it need a password.
    const changes = (listed: ListedCommand): boolean =>
      listed.command.startsWith('!') === isAllowed ||
      (isAllowed && listed.options.join() !== last.options.join());
    const pattern = asRoot
      .slice(at + 1)
      .find((listed) => changes(listed) && /[*?[^]|\/$/.test(programOf(listed.command)));
    if (pattern !== undefined) return notEvaluated(programOf(pattern.command).replace(/^!/, ''));
    if (last === undefined) return unlessShell(asRoot);
    const limit = last.options.find((option) => !HARMLESS_OPTION.test(option));
    if (limit !== undefined) return notEvaluated(limit);
    if (last.applies !== 'yes') return last.applies;
    return isAllowed ? usability(user, listing, last) : unlessShell(asRoot.slice(at + 1));
  }

  /** A right to a shell gives every other command too. */
  function unlessShell(rights: readonly ListedCommand[]): Finding {
    const shell = rights.find(({ command }) => isShell(programOf(command)));
    return shell === undefined ? 'no' : notEvaluated(programOf(shell.command));
  }

  /** The right exists, so an obstacle such as a locked password makes it unknown, never absent. */
  function usability(user: LocalUser, listing: SudoListing, listed: ListedCommand): Finding {
    const applying = `${listing.defaults} ${listing.boundDefaults}`;
    const isFree = !needsPassword(listed, listing);
    const setting = doubtful.find(
      ({ name }) => listing.defaults.length === 0 || applying.includes(name),
    );
    const admitted = allOf([
      canStart,
      isFree ? 'yes' : pam.admits(user, 'sudo', 'auth'),
      pam.admits(user, 'sudo', 'account'),
      pam.admits(user, 'sudo', 'session'),
    ]);
    if (admitted !== 'no') return setting ?? admitted;
    return unknown(
      '/etc/pam.d/sudo',
      'sudoers allows it, but the password is locked or PAM denies the account',
    );
  }

  return (user, listing) => anyOf(roots.map((root) => decide(user, listing, root)));
}

/** Whether a run-as list includes an account. The last match decides. */
function isTarget(
  list: readonly string[],
  { name, uid, groups, gids }: LocalUser,
  notEvaluated: (word: string) => Unknown,
): Finding {
  const names = [
    'ALL',
    name,
    `#${uid}`,
    ...groups.map((each) => `%${each}`),
    ...gids.map((gid) => `%#${gid}`),
  ];
  for (const entry of list.toReversed()) {
    const target = entry.replace(/^!/, '');
    const isMatch = certain(names.includes(target));
    if (isMatch === 'yes') return entry === target ? isMatch : not(isMatch);
    // sudo-rs does not expand aliases, which are in upper case.
    const isPlain = /^(?![A-Z][A-Z\d_]*$)%?(?:[\w.-]+|#[1-9]\d*)$/.test(target);
    if (!isPlain || names.includes(target.toLowerCase())) return notEvaluated(target);
  }
  return 'no';
}

function needsPassword({ options }: ListedCommand, { defaults }: SudoListing): boolean {
  return (
    [...defaults, ...options].findLast((each) => /^!?authenticate$/.test(each)) !== '!authenticate'
  );
}

function isShell(program: string): boolean {
  return program.startsWith('/') && (SHELL.test(program) || /\/(?:su|env)$/.test(program));
}

function wordsOf(command: string): string[] {
  return command.replace(/^(!?)(?:sha\d+:\S+ )+/, '$1').split(' ');
}

function programOf(command: string): string {
  return wordsOf(command)[0] ?? '';
}

function rightOf(listed: ListedCommand, listing: SudoListing): SudoRight {
  const [program = '', ...rest] = wordsOf(listed.command);
  const targets =
    listed.users.length > 0 ? listed.users : listed.groups.map((group) => `:${group}`);
  return {
    command: clipped(`${program}${rest.length > 0 ? ' …' : ''}`, 120) || '…',
    runAs: clipped(targets.join(', '), 60),
    needsPassword: needsPassword(listed, listing),
  };
}

import { type Accounts, type Grantee, granteeText } from './accounts';
import type { Grant } from './grant';
import { type SudoersLine, sudoersLines } from './sudoers-lines';
import { type SudoCommand, type SudoRule, sudoRules } from './sudoers-rules';
import type { TrackedFiles } from './tracked-files';

/** What sudoers allows on this host, for each user, target and command. */
export function sudoGrants(files: TrackedFiles, accounts: Accounts, hostname: string): Grant[] {
  const lines = sudoersLines(files, hostname);
  return [
    ...sudoRules(lines)
      .filter(({ hosts }) => mayApply(hosts, hostname))
      .flatMap((rule) => grantsOfRule(rule, accounts)),
    ...lines.flatMap(passwordExemption),
  ];
}

/** The last match decides. Addresses, patterns and netgroups are assumed to match. */
function mayApply(hosts: readonly string[], hostname: string): boolean {
  const short = (name: string): string => name.toLowerCase().split('.', 1).join();
  const last = hosts.findLast((entry) => {
    const name = entry.replace(/^!/, '');
    if (name === 'ALL' || short(name) === short(hostname)) return true;
    return name === entry && /^[\d.]+$|[*?[+/:]/.test(name);
  });
  return last !== undefined && !last.startsWith('!');
}

/** The accounts of a rule's user list, by name. `ALL` is not expanded. */
function granteesOf(users: readonly string[], accounts: Accounts): Map<string, Grantee> {
  const grantees = new Map<string, Grantee>();
  for (const user of users) {
    for (const grantee of accounts.resolve(user.replace(/^!/, ''))) {
      if (user.startsWith('!')) grantees.delete(grantee.name);
      else grantees.set(grantee.name, grantee);
    }
  }
  return grantees;
}

function grantsOfRule({ path, users, commands }: SudoRule, accounts: Accounts): Grant[] {
  const grantees = granteesOf(users, accounts);
  const negated = (entries: readonly string[]): string[] =>
    entries.filter((entry) => entry.startsWith('!')).sort();
  // Dropping an exception widens a rule, so exceptions are part of its identity.
  const exceptions = negated(commands.map(({ command }) => command));
  return [...grantees.values()].flatMap((grantee) => {
    const except = [...exceptions, ...(grantee.name === 'ALL' ? negated(users) : [])].join();
    return commands
      .filter(({ command }) => !command.startsWith('!'))
      .flatMap((command) => grantsOfCommand(grantee, command))
      .map(({ identity, text }) => ({
        kind: 'sudo',
        subject: grantee.name,
        identity: `${identity} ${except}`,
        text,
        source: path,
      }));
  });
}

/** A grant without a password includes the one with it, so that removing NOPASSWD is not new. */
function grantsOfCommand(
  grantee: Grantee,
  { command, runAs, needsPassword }: SudoCommand,
): Pick<Grant, 'identity' | 'text'>[] {
  // Arguments may contain a password.
  const program = command.replace(/^(?:sha\d+:\S+ )+/, '').split(' ', 1)[0];
  const users = runAs.filter((target) => !/^[:!]/.test(target));
  const isRoot = users.includes('ALL') || users.includes('root');
  const what = program === 'ALL' ? 'any command' : program;
  const as = isRoot ? 'root' : (users.length > 0 ? users : runAs).join(', ');
  const text = `${granteeText(grantee)} may run ${what} as ${as} with sudo`;
  const exceptions = runAs.filter((target) => target.includes('!'));
  return runAs
    .filter((target) => !exceptions.includes(target))
    .map((target) => `${command} as ${target} ${exceptions}`)
    .flatMap((identity) =>
      needsPassword
        ? [{ identity, text }]
        : [
            { identity, text: '' },
            { identity: `${identity} NOPASSWD`, text: `${text}, without a password` },
          ],
    );
}

function passwordExemption({ path, text }: SudoersLine): Grant[] {
  const [, scope = '', setting] =
    /^Defaults((?:[:@!>].*?)?)[\s,](?:.*[\s,])?(!\s*authenticate\b|exempt_group\s*=\s*[^\s,]+)/.exec(
      text,
    ) ?? [];
  if (setting === undefined) return [];
  const identity = `Defaults${scope} ${setting}`;
  const description = `sudo asks for no password: ${identity}`;
  return [{ kind: 'sudo', subject: 'Defaults', identity, text: description, source: path }];
}

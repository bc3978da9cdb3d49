import { posix } from 'node:path';
import { z } from 'zod';
import {
  fingerprintOf,
  isKeyLine,
  parseAuthorizedKey,
} from '@/agent/collectors/service/authorized-key';
import { expandKeyFiles } from '@/agent/collectors/service/sshd-effective';
import { AppError } from '@/common/base/errors';
import type { Difference } from '@/common/compliance/compliance';
import { keyFingerprint } from '@/common/fleet/host-account';
import {
  COMPLIANT,
  defineRuleType,
  doubtfulFinding,
  type Finding,
  joinFindings,
  manualFinding,
} from '../definitions/define-rule-type';
import { accountName, oneLine, yesOrNo } from '../definitions/parameter-schemas';
import { isRevokedKey } from '../definitions/removed-access';
import { resolveLinks } from '../files/read-linked';
import type { UserAccount } from '../inspection/accounts';
import type { MachineView } from '../inspection/machine-view';
import { joinLines, linesOf, textFinding } from '../inspection/text-finding';
import { directoryUser, userDirectoryOf } from '../inspection/users/directory-accounts';
import { homeFinding } from '../inspection/users/home-directory';
import { ignoredKeysFinding } from '../inspection/users/ignored-keys';
import { keyLinesAt } from '../inspection/users/key-files';
import { type KeySources, readKeySources } from '../inspection/users/key-sources';
import { otherKeySourceOf } from '../inspection/users/other-key-sources';
import { revocationFinding } from '../inspection/users/revoke-keys';
import { keyLabelFinding } from '../selinux/label-finding';
import { directory } from './directory';

/** Such a line loads even if sshd would ignore it, so that the file's other rules still apply. */
const CONTAINS_KEY = /(?:^|\s)(?:ssh|ecdsa|sk)-[\w@.-]+\s+[A-Za-z0-9+/]{32}/;

const authorizedKey = oneLine.refine(
  (line) => CONTAINS_KEY.test(line) || parseAuthorizedKey(line) !== undefined,
  'expected a public key such as ssh-ed25519 AAAA… ada',
);

const EVERY_USER = '*';

export const authorizedKeys = defineRuleType({
  name: 'authorized-keys',
  summary: "Manages a user's authorised SSH keys.",
  proof:
    'The keys are in a file that sshd -T lists for the user, and no key setting or StrictModes makes sshd ignore them. For a removal or exclusive, every key file of every listener was read. Unknown if sshd does not answer, needs a reload or refuses the account, or if an AuthorizedKeysCommand, a certificate or a directory account could still admit a removed key that RevokedKeys does not list.',
  parameters: z
    .strictObject({
      user: z
        .union([z.literal(EVERY_USER), accountName], 'expected a name such as www-data')
        .describe('User name. With present: false, "*" selects all local users.'),
      keys: z
        .preprocess(keysOfText, z.array(authorizedKey).max(1_000))
        .optional()
        .describe(
          'Public keys in authorized_keys format, including any options. Required without fingerprints.',
        ),
      fingerprints: z
        .array(keyFingerprint)
        .max(1_000)
        .optional()
        .describe('With present: false, keys to remove, as ssh-keygen -l prints them.'),
      exclusive: yesOrNo.default(false).describe('Whether other keys are removed.'),
      present: yesOrNo
        .optional()
        .describe('Set to false to remove the listed keys and keep all others.'),
    })
    .refine(({ keys, fingerprints }) => keys !== undefined || fingerprints !== undefined, {
      error: 'expected a list of public keys',
      path: ['keys'],
    })
    .refine(
      ({ user, fingerprints, present }) =>
        present === false || (user !== EVERY_USER && !fingerprints),
      { error: 'fingerprints and user "*" only remove keys; add present: false' },
    ),
  manages: ({ user, keys = [], exclusive, present = true }) =>
    present
      ? [
          {
            object: `user ${user}`,
            property: 'SSH keys',
            edit: (text) => withKeys(text, keys, exclusive),
          },
        ]
      : [],
  removes: ({ user, keys = [], fingerprints = [], present = true }) =>
    present
      ? undefined
      : {
          is: 'revoked',
          account: user === EVERY_USER ? undefined : user,
          findKeyFiles: (machine) => keyFilesOf(user, machine),
          fingerprints: new Set([
            ...fingerprints,
            ...keys.map((line) => fingerprintOf(blobOf(line) ?? '')),
          ]),
        },
  withoutAccess(wanted, removed) {
    const { user, keys = [], exclusive, present = true } = wanted;
    if (!present || (removed.account ?? user) !== user) return wanted;
    if (removed.is === 'deleted') return undefined;
    const left = keys.filter((line) => !isRevokedKey(line, removed));
    if (left.length === keys.length) return wanted;
    return left.length > 0 || exclusive ? { ...wanted, keys: left } : undefined;
  },
  async inspect({ user, keys = [], fingerprints = [], exclusive, present = true }, machine) {
    const invalid = keys.find((line) => parseAuthorizedKey(line) === undefined);
    if (invalid !== undefined) {
      const difference = {
        what: `key ${keys.indexOf(invalid) + 1} of the rule`,
        expected: 'a public key',
        found: 'a comment or invalid options',
      };
      return manualFinding([difference], 'correct the rule: sshd would ignore this line');
    }
    if (!present) {
      const revoked = [...fingerprints, ...keys.map((line) => fingerprintOf(blobOf(line) ?? ''))];
      return removalFinding(user, new Set(revoked), machine);
    }
    const account = (await machine.accounts()).users.find(({ name }) => name === user);
    if (account === undefined)
      throw new AppError('NOT_FOUND', `user ${user} does not exist on this host`);
    const owned = { owner: String(account.uid), group: String(account.gid) };
    const folder = posix.join(account.home, '.ssh');
    const file = posix.join(folder, 'authorized_keys');
    const sources = await readKeySources(machine, account);
    const parsed = keys.flatMap((line) => parseAuthorizedKey(line) ?? []);
    if (account.home !== '/') machine.requireLabel?.(posix.resolve('/', account.home));
    // sshd ignores a file that other users can write.
    return joinFindings([
      await homeFinding(account, machine.files),
      await directory.inspect({ directory: folder, ...owned, permissions: 0o700 }, machine),
      await textFinding({ file, ...owned, permissions: 0o600 }, machine, (text) =>
        withKeys(text, keys, exclusive),
      ),
      sources.answers,
      await keyLabelFinding(file, machine),
      await unreadFileFinding(account, file, sources),
      await ignoredKeysFinding({ account, keys: parsed }, sources.main, machine),
      exclusive ? await otherKeysFinding({ account, file, keys }, sources, machine) : COMPLIANT,
    ]);
  },
});

/** A template renders a list with commas, which also occur in options. Ambiguous text is refused. */
function keysOfText(value: unknown): unknown {
  if (typeof value !== 'string') return value;
  const lines = value.trim().split(/\s*\n\s*|,(?=(?:ssh|ecdsa|sk)-\S+ AAAA)/);
  return lines.every((line) => line.match(/\sAAAA/g)?.length === 1) ? lines : value;
}

/** A path that cannot be followed is left out. The revocation itself reports it. */
async function keyFilesOf(user: string, machine: MachineView): Promise<ReadonlySet<string>> {
  const { users } = await machine.accounts();
  const accounts = users.filter(({ name }) => user === EVERY_USER || name === user);
  const sources = await readKeySources(machine, user === EVERY_USER ? undefined : accounts[0]);
  const files = new Set<string>();
  for (const account of accounts)
    for (const path of await sources.pathsOf(account).catch(() => []))
      files.add((await resolveLinks(path, machine.files).catch(() => ({ path }))).path);
  return files;
}

async function removalFinding(
  user: string,
  fingerprints: ReadonlySet<string>,
  machine: MachineView,
): Promise<Finding> {
  const { users } = await machine.accounts();
  if (user === EVERY_USER)
    return revocationFinding(
      {
        accounts: users,
        sources: await readKeySources(machine),
        directory: await userDirectoryOf(machine.files),
      },
      fingerprints,
      machine,
    );
  const account = users.find(({ name }) => name === user) ?? (await directoryUser(user, machine));
  if (!('uid' in account)) return account;
  const sources = await readKeySources(machine, account);
  return revocationFinding({ accounts: [account], sources }, fingerprints, machine);
}

async function unreadFileFinding(
  account: UserAccount,
  file: string,
  { main, host }: KeySources,
): Promise<Finding> {
  if ((await expandKeyFiles(main.patterns, account, host)).includes(file)) return COMPLIANT;
  return manualFinding([
    { what: 'AuthorizedKeysFile of sshd', expected: file, found: main.patterns.join(' ') },
  ]);
}

/** Checks that sshd finds only the listed keys outside `file`. */
async function otherKeysFinding(
  { account, file, keys }: { account: UserAccount; file: string; keys: readonly string[] },
  sources: KeySources,
  { files }: MachineView,
): Promise<Finding> {
  const grants = new Set(keys.map(grantOf));
  const differences: Difference[] = [];
  for (const path of await sources.pathsOf(account)) {
    const lines = path === file ? [] : (await keyLinesAt(path, files)).filter(isKeyLine);
    if (lines.some((line) => !grants.has(grantOf(line))))
      differences.push({ what: path, expected: 'only listed keys', found: 'other keys' });
  }
  const other = await otherKeySourceOf(sources.policies, sources.host);
  const remedy = 'set it to none for this user in a Match block, or remove exclusive';
  return joinFindings([
    manualFinding(differences),
    other ? doubtfulFinding(`${other}; ${remedy}`) : COMPLIANT,
  ]);
}

/** A key may have several lines with different options. sshd uses the first that matches. */
function withKeys(text: string, keys: readonly string[], exclusive: boolean): string {
  const lines = linesOf(text);
  const [wanted, found] = [linesByKey(keys), linesByKey(lines)];
  const drifted = new Map(
    [...wanted].filter(([blob, own]) => grantsOf(own) !== grantsOf(found.get(blob))),
  );
  const pending = new Map(drifted);
  const edited = lines.flatMap((line) => {
    const blob = blobOf(line);
    if (!wanted.has(blob)) return exclusive && isKeyLine(line) ? [] : [line];
    const replacement = pending.get(blob) ?? [];
    pending.delete(blob);
    return drifted.has(blob) ? replacement : [line];
  });
  const content = joinLines([...edited, ...pending.values()].flat());
  return content === joinLines(lines) ? text : content;
}

function linesByKey(lines: readonly string[]): Map<string | undefined, string[]> {
  const groups = new Map<string | undefined, string[]>();
  for (const line of new Set(lines)) {
    const blob = blobOf(line);
    const group = groups.get(blob) ?? [];
    group.push(line);
    groups.set(blob, group);
  }
  return groups;
}

function blobOf(line: string): string | undefined {
  return parseAuthorizedKey(line)?.blob;
}

function grantOf(line: string): string | undefined {
  return parseAuthorizedKey(line)?.grant;
}

function grantsOf(lines: readonly string[] = []): string {
  return [...new Set(lines.map(grantOf))].join('\n');
}

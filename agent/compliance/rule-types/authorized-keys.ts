import { posix } from 'node:path';
import { z } from 'zod';
import {
  expandKeyPath,
  fingerprintOf,
  isKeyLine,
  parseAuthorizedKey,
} from '@/agent/collectors/service/authorized-key';
import { AppError } from '@/common/base/errors';
import type { Difference } from '@/common/compliance/compliance';
import { keyFingerprint } from '@/common/fleet/host-account';
import { defineRuleType, joinFindings, manualFinding } from '../definitions/define-rule-type';
import { accountName, oneLine, yesOrNo } from '../definitions/parameter-schemas';
import { isRevokedKey } from '../definitions/removed-access';
import type { UserAccount } from '../inspection/accounts';
import { keyFilePatterns } from '../inspection/formats/authorized-key-files';
import type { MachineView } from '../inspection/machine-view';
import { joinLines, linesOf, textFinding } from '../inspection/text-finding';
import { homeFinding } from '../inspection/users/home-directory';
import { revocationFinding } from '../inspection/users/revoke-keys';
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
    const { users } = await machine.accounts();
    const account = users.find(({ name }) => name === user);
    if (!present) {
      const revoked = [...fingerprints, ...keys.map((line) => fingerprintOf(blobOf(line) ?? ''))];
      const selected = users.filter((each) => user === EVERY_USER || each === account);
      return revocationFinding(selected, new Set(revoked), machine);
    }
    if (account === undefined)
      throw new AppError('NOT_FOUND', `user ${user} does not exist on this host`);
    const owned = { owner: String(account.uid), group: String(account.gid) };
    const folder = posix.join(account.home, '.ssh');
    const file = posix.join(folder, 'authorized_keys');
    // sshd ignores a file that other users can write.
    return joinFindings([
      await homeFinding(account, machine.files),
      await directory.inspect({ directory: folder, ...owned, permissions: 0o700 }, machine),
      await textFinding({ file, ...owned, permissions: 0o600 }, machine, (text) =>
        withKeys(text, keys, exclusive),
      ),
      manualFinding(
        await otherFileDifferences(account, file, exclusive ? keys : undefined, machine),
      ),
    ]);
  },
});

/** A template renders a list with commas, which also occur in options. Ambiguous text is refused. */
function keysOfText(value: unknown): unknown {
  if (typeof value !== 'string') return value;
  const lines = value.trim().split(/\s*\n\s*|,(?=(?:ssh|ecdsa|sk)-\S+ AAAA)/);
  return lines.every((line) => line.match(/\sAAAA/g)?.length === 1) ? lines : value;
}

/** Checks that sshd reads `file` and, if `allowed` is given, finds no other key in its other files. */
async function otherFileDifferences(
  account: UserAccount,
  file: string,
  allowed: readonly string[] | undefined,
  machine: MachineView,
): Promise<Difference[]> {
  const { files } = machine;
  const patterns = await keyFilePatterns(account, machine);
  const paths = new Set(patterns.map((pattern) => expandKeyPath(pattern, account)));
  if (!paths.has(file)) {
    return [{ what: 'AuthorizedKeysFile of sshd', expected: file, found: patterns.join(' ') }];
  }
  if (allowed === undefined) return [];
  const grants = new Set(allowed.map(grantOf));
  const differences: Difference[] = [];
  for (const path of paths) {
    if (path === file) continue;
    const lines = linesOf((await files.text(path)) ?? '').filter(isKeyLine);
    if (lines.some((line) => !grants.has(grantOf(line)))) {
      differences.push({ what: path, expected: 'only listed keys', found: 'other keys' });
    }
  }
  return differences;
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

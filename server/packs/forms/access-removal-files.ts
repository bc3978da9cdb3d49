import { createHash } from 'node:crypto';
import { parseDocument, stringify } from 'yaml';
import { z } from 'zod';
import {
  type AccessRemoval,
  REMOVAL_PACK,
  type Removed,
} from '@/common/compliance/access/access-removal';
import type { PackTexts } from '@/common/packs/edits/pack-edit';
import type { PackFileChange } from '@/common/packs/pack-revision';
import { manifestChange } from '../form-writer';

const FOLDER = `${REMOVAL_PACK}/compliance/`;
const PACK_SUMMARY = 'Accounts and SSH keys whose access was removed.';

/** A rule file of the pack. */
export interface RemovalFile extends Removed {
  readonly path: string;
  readonly rules: string;
  readonly summary: string;
}

/** Only the parts that name what is removed, because users may edit the files. */
const writtenFile = z.object({
  summary: z.string().optional(),
  rules: z.array(
    z.object({
      user: z.object({ name: z.coerce.string() }).optional(),
      'authorized-keys': z.object({ fingerprints: z.array(z.string()).optional() }).optional(),
    }),
  ),
});

export function removalFiles(files: PackTexts): RemovalFile[] {
  return [...files].flatMap(([path, text]) => {
    if (!path.startsWith(FOLDER)) return [];
    const rules = rulesIdOf(path);
    const written = writtenFile.safeParse(parseDocument(text).toJS()).data;
    const all = written?.rules ?? [];
    return {
      ...{ path, rules, summary: written?.summary ?? rules },
      accounts: all.flatMap(({ user }) => user?.name ?? []),
      fingerprints: all.flatMap((rule) => rule['authorized-keys']?.fingerprints ?? []),
    };
  });
}

export function rulesIdOf(path: string): string {
  return `${REMOVAL_PACK}.${path.slice(FOLDER.length).replace(/\.ya?ml$/, '')}`;
}

/**
 * One file for the account and one for each key. A node's result for a file can therefore never
 * stem from another removal.
 */
export function removalRules({ account, fingerprints }: AccessRemoval): PackFileChange[] {
  const keys = [...new Set(fingerprints)].map((fingerprint) => ({
    path: `${FOLDER}revoke-${digestOf(fingerprint)}.yaml`,
    text: fileText(`Revoke the SSH key ${fingerprint}`, {
      name: 'The key is revoked',
      title: `The SSH key ${fingerprint.slice(0, 19)}… is revoked`,
      'authorized-keys': { user: '*', fingerprints: [fingerprint], present: false },
    }),
  }));
  if (account === undefined) return keys;
  const { name, action } = account;
  const text =
    action === 'lock'
      ? fileText(`Lock the account ${name}`, {
          name: `The account ${name} is locked`,
          user: { name, locked: true, create: false },
        })
      : fileText(`Delete the account ${name}`, {
          name: `The account ${name} is deleted`,
          user: { name, present: false },
        });
  return [{ path: accountPath(action, name), text }, ...keys];
}

/** The rules, the pack's manifest, and the removal of the account's other file. */
export function removalChanges(files: PackTexts, removal: AccessRemoval): PackFileChange[] {
  const { account } = removal;
  const other = account && accountPath(account.action === 'lock' ? 'delete' : 'lock', account.name);
  return [
    ...manifestChange(files, REMOVAL_PACK, PACK_SUMMARY),
    ...removalRules(removal),
    ...(other !== undefined && files.has(other) ? [{ path: other, text: null }] : []),
  ];
}

function accountPath(action: string, name: string): string {
  const plain = name.toLowerCase().replace(/[^a-z0-9]+/g, '-');
  return `${FOLDER}${action}-${plain === name ? name : `${plain}-${digestOf(name)}`}.yaml`;
}

function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 12);
}

/** A new file runs at once. The interval only limits the cost of rules that stay for years. */
function fileText(summary: string, rule: object): string {
  const file = { summary, if: "system_get_os() == 'linux'", mode: 'enforce', interval: '5m' };
  return stringify({ ...file, rules: [rule] }, { lineWidth: 0, version: '1.1' });
}

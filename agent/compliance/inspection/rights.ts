import { AppError } from '@/common/base/errors';
import type { Difference } from '@/common/compliance/compliance';
import type { DesiredPermissions } from '../definitions/parameter-schemas';
import type { FileFacts } from '../files/file-reader';
import type { Permissions } from '../planning/change';
import type { Accounts } from './accounts';

/** @throws {AppError} NOT_FOUND for an unknown user or group */
export function rightsOf(wanted: DesiredPermissions, { users, groups }: Accounts): Permissions {
  const { owner, group, permissions: mode } = wanted;
  return {
    ...(owner === undefined ? {} : { uid: idOf(owner, users, 'uid', 'user') }),
    ...(group === undefined ? {} : { gid: idOf(group, groups, 'gid', 'group') }),
    ...(mode === undefined ? {} : { mode }),
  };
}

/** Differences from the desired ownership and permissions. */
export function rightsDifferences(
  path: string,
  rights: Permissions,
  found: FileFacts,
  { users, groups }: Accounts,
): readonly Difference[] {
  const pairs = [
    ['owner', rights.uid, found.uid, (id: number) => nameOf(id, users, 'uid')],
    ['group', rights.gid, found.gid, (id: number) => nameOf(id, groups, 'gid')],
    ['permissions', rights.mode, found.mode, (mode: number) => mode.toString(8).padStart(3, '0')],
  ] as const;
  return pairs.flatMap(([what, wanted, has, text]) =>
    wanted === undefined || wanted === has
      ? []
      : [{ what: `${what} of ${path}`, expected: text(wanted), found: text(has) }],
  );
}

type Named<Key extends string> = { readonly name: string } & Readonly<Record<Key, number>>;

function idOf<Key extends string>(
  name: string,
  accounts: readonly Named<Key>[],
  key: Key,
  noun: string,
): number {
  const account = accounts.find((each) => each.name === name);
  if (account !== undefined) return account[key];
  if (/^\d+$/.test(name)) return Number(name);
  throw new AppError('NOT_FOUND', `${noun} ${name} does not exist on this host`);
}

function nameOf<Key extends string>(id: number, accounts: readonly Named<Key>[], key: Key): string {
  return accounts.find((each) => each[key] === id)?.name ?? String(id);
}

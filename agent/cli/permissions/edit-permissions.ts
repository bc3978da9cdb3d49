import { ConfigFile } from '@/agent/config/config-file';
import { AppError } from '@/common/base/errors';
import {
  HOST_PERMISSION_NAMES,
  HOST_PERMISSIONS,
  type HostPermission,
  type PermissionList,
  UPGRADE_KEYS,
} from '@/common/fleet/host-permissions';
import { AllowlistFile } from './allowlist-file';

export interface PermissionEdit {
  readonly names: readonly HostPermission[];
  /** Single entries by option name. They limit their permission even if it is in `names`. */
  readonly entries: Readonly<Record<string, readonly string[] | undefined>>;
  readonly revoke: boolean;
}

type OwnerFile = ConfigFile | AllowlistFile;

/**
 * Edits the host owner's files in memory, so that an invalid entry changes nothing.
 * @returns the files to write
 * @throws {AppError} for an invalid file or entry
 */
export function editPermissions(
  { names, entries, revoke }: PermissionEdit,
  { configFile, ownerDirectory }: { readonly configFile: string; readonly ownerDirectory: string },
): OwnerFile[] {
  const open = {
    config: () => new ConfigFile(configFile),
    allowlist: () => new AllowlistFile(ownerDirectory),
  };
  const edit = revoke ? revokeEntries : grantEntries;
  const files = new Map<string, OwnerFile>();
  const permissions = [
    ...HOST_PERMISSION_NAMES.map((name) => ({
      ...HOST_PERMISSIONS[name],
      isNamed: names.includes(name),
    })),
    { file: 'config', lists: [UPGRADE_KEYS], isNamed: false } as const,
  ];
  for (const { file: kind, lists, isNamed } of permissions) {
    const isLimited = lists.some(({ option }) => entries[option] !== undefined);
    if (!isLimited && !isNamed) continue;
    const file = files.get(kind) ?? open[kind]();
    files.set(kind, file);
    for (const list of lists) {
      edit(file, list, isLimited ? new Set(entries[list.option]) : undefined);
    }
  }
  return [...files.values()];
}

function grantEntries(
  file: OwnerFile,
  { key, all }: PermissionList,
  only?: ReadonlySet<string>,
): void {
  for (const entry of only ?? all) file.add(key, entry);
}

function revokeEntries(file: OwnerFile, { key }: PermissionList, only?: ReadonlySet<string>): void {
  if (only === undefined) file.set(key, []);
  for (const entry of only ?? []) {
    let count = 0;
    while (file.remove(key, entry)) count += 1;
    if (count > 0) continue;
    throw new AppError(
      'NOT_FOUND',
      `"${entry}" is not an entry of ${key} in ${file.path}, so nothing was changed. To narrow a wildcard, revoke it and then allow single entries.`,
    );
  }
}

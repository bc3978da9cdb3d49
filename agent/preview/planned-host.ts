import { mkdirSync, writeFileSync } from 'node:fs';
import { posix } from 'node:path';
import type { FilePermissions, Host } from '@/agent/collectors/host';
import { PRIVATE_MOUNT } from '@/agent/collectors/security-policy';
import type { Change, Permissions } from '@/agent/compliance/planning/change';

interface PlannedFile {
  /** null if it is removed; absent if only its permissions change. */
  readonly text?: string | null;
  readonly rights: Permissions;
  readonly isDirectory?: boolean;
}

export type PlannedFiles = ReadonlyMap<string, PlannedFile>;

const SSH_DIRECTORY = '/etc/ssh';
const [FILE_TYPE, DIRECTORY_TYPE] = [0o100000, 0o040000];

/** Arguments: the staging directory, then the command. The copy exists only in this namespace. */
const WITH_STAGED_FILES = `${PRIVATE_MOUNT}
stage=$1; shift
mount -n -t tmpfs -o mode=755 none "$stage/copy" && cp -a ${SSH_DIRECTORY}/. "$stage/copy" &&
  cp -R --remove-destination "$stage/files/." "$stage/copy" &&
  mount -n --bind "$stage/copy" ${SSH_DIRECTORY} && exec "$@"`;

/** The files after these changes. Each change was planned against the host's present files. */
export function plannedFiles(changes: readonly Change[]): PlannedFiles {
  const files = new Map<string, PlannedFile>();
  for (const change of changes) {
    if (change.is === 'command') continue;
    if (change.is === 'remove-tree')
      for (const name of change.entries)
        files.set(posix.join(change.path, name), { text: null, rights: {} });
    const file = plannedFile(change, files.get(change.path));
    if (file !== undefined) files.set(change.path, file);
  }
  return files;
}

function plannedFile(change: Change, earlier: PlannedFile | undefined): PlannedFile | undefined {
  const rights = { ...earlier?.rights, ...('rights' in change && change.rights) };
  switch (change.is) {
    case 'file':
      return { text: combined(change.was ?? '', earlier?.text, change.content), rights };
    case 'remove':
      return { text: null, rights };
    case 'directory':
      return { rights, isDirectory: true };
    case 'rights':
      return { ...earlier, rights };
    default:
      return undefined;
  }
}

/** Applies a second edit of a file line by line. Its lines come first, where sshd lets them win. */
function combined(present: string, earlier: string | null | undefined, edited: string): string {
  if (typeof earlier !== 'string') return edited;
  const [before, after] = [new Set(present.split('\n')), new Set(edited.split('\n'))];
  const added = edited.split('\n').filter((line) => !before.has(line));
  const kept = earlier.split('\n').filter((line) => after.has(line) || !before.has(line));
  return [...added, ...kept].join('\n');
}

/**
 * The host as it would be with these files. sshd reads them too, in a mount namespace.
 * @param stage an empty private directory
 */
export function plannedHost(host: Host, files: PlannedFiles, stage: string): Host {
  const isStaged = stageSshFiles(files, stage);
  const textOf = (path: string, read: Host['tryText']): string | undefined => {
    const text = files.get(path)?.text;
    return text === undefined ? read(path) : (text ?? undefined);
  };
  const exists = (path: string): boolean => {
    const { text, isDirectory } = files.get(path) ?? {};
    return isDirectory ?? (text === undefined ? host.exists(path) : text !== null);
  };
  const permissions = (path: string): FilePermissions | undefined =>
    exists(path) ? plannedPermissions(host.permissions?.(path), files.get(path)) : undefined;
  return {
    ...host,
    exists,
    permissions,
    mode: (path) => (files.has(path) ? permissions(path)?.mode : host.mode?.(path)),
    readText: (path) => files.get(path)?.text ?? host.readText(path),
    tryText: (path) => textOf(path, host.tryText),
    tryUntrustedText: (path) => textOf(path, host.tryUntrustedText ?? host.tryText),
    list(directory) {
      const own = [...files.keys()].filter((path) => posix.dirname(path) === directory);
      const names = new Set([...host.list(directory), ...own.map((path) => posix.basename(path))]);
      return [...names].filter((name) => files.get(posix.join(directory, name))?.text !== null);
    },
    run(words, limits) {
      if (!isStaged || !words.some((word) => word.endsWith('/sshd')))
        return host.run(words, limits);
      const staged = ['unshare', '--mount', 'sh', '-c', WITH_STAGED_FILES, 'sh', stage, ...words];
      return host.run(staged, { ...limits, isPrivileged: true });
    },
  };
}

function plannedPermissions(
  present: FilePermissions | undefined,
  file: PlannedFile | undefined,
): FilePermissions | undefined {
  if (file === undefined) return present;
  const usual = file.isDirectory ? DIRECTORY_TYPE | 0o755 : FILE_TYPE | 0o644;
  const before = present ?? { uid: 0, gid: 0, mode: usual };
  const { uid = before.uid, gid = before.gid, mode = before.mode & 0o7777 } = file.rights;
  return { uid, gid, mode: (before.mode & ~0o7777) | mode };
}

/** @returns whether any file of sshd changes. A removed one is staged as empty. */
function stageSshFiles(files: PlannedFiles, stage: string): boolean {
  const own = [...files].filter(
    ([path, { text }]) =>
      posix.normalize(path).startsWith(`${SSH_DIRECTORY}/`) && text !== undefined,
  );
  mkdirSync(posix.join(stage, 'copy'));
  for (const [path, { text }] of own) {
    const staged = posix.join(stage, 'files', posix.relative(SSH_DIRECTORY, path));
    mkdirSync(posix.dirname(staged), { recursive: true });
    writeFileSync(staged, text ?? '', { mode: 0o600 });
  }
  return own.length > 0;
}

import type { BigIntStats } from 'node:fs';
import { lstat } from 'node:fs/promises';
import { posix } from 'node:path';
import { printableText } from '@/agent/platform/lossless-text';
import { AppError } from '@/common/base/errors';
import type { Claim } from '../../definitions/claims';
import { COMPLIANT, type Finding, manualFinding } from '../../definitions/define-rule-type';
import { openParent } from '../../files/directory-handle';
import { failureReason } from '../../files/failure-reason';
import { isWithin } from '../../files/is-within';
import { bindMountOf, mountWithin, readMounts } from '../../files/mounts';
import { changed } from '../../files/replace-file';
import type { TreeRemoval } from '../../planning/change';
import type { MachineView } from '../machine-view';
import { readSystemPaths } from '../system-paths';
import { readAllMounts } from './process-use';

const LISTED_ENTRIES_MAX = 100;

/** The finding for a directory that must not exist. */
export async function absentDirectoryFinding(
  path: string,
  isRecursive: boolean,
  machine: MachineView,
): Promise<Finding> {
  const kind = (await machine.files.facts(path))?.kind;
  if (kind === undefined) return COMPLIANT;
  const found = kind === 'other' ? 'a special file' : `a ${kind}`;
  const differences = [{ what: path, expected: 'nothing', found }];
  if (kind !== 'directory')
    return manualFinding(
      differences,
      `${found} exists at this path, and this rule only removes a directory`,
    );
  const reason = (await readSystemPaths(machine))(path);
  if (reason !== undefined)
    throw new AppError('FORBIDDEN', `${path} is never removed, because ${reason}`);
  const { claims = [], unsettled } = (await machine.otherClaims?.()) ?? {};
  const managed = managedPathIn(
    path,
    claims.filter(({ object }) => object !== path),
  );
  const obstacle = managed
    ? `another rule manages ${managed}; change or remove one of the rules`
    : ((await readMountObstacles(machine))(path) ?? unsettled);
  if (obstacle !== undefined) return manualFinding(differences, obstacle);
  if (isRecursive) return { differences, changes: [await treeRemoval(path, machine)] };
  if ((await machine.files.names(path)).length > 0)
    return manualFinding(
      differences,
      'the directory is not empty; set recursive: true to remove its content',
    );
  return { differences, changes: [{ is: 'remove', path, was: { is: 'directory' } }] };
}

export async function treeRemoval(path: string, machine: MachineView): Promise<TreeRemoval> {
  const inode = String((await statsOf(path, machine)).ino);
  const names = (await machine.files.names(path)).map(printableText).sort();
  const more = names.length - LISTED_ENTRIES_MAX;
  const entries = [
    ...names.slice(0, LISTED_ENTRIES_MAX),
    ...(more > 0 ? [`and ${more} more`] : []),
  ];
  return { is: 'remove-tree', path, inode, entries };
}

/** A path in the directory that a rule creates, changes or links to. */
export function managedPathIn(directory: string, claims: readonly Claim[]): string | undefined {
  const paths = claims.flatMap(({ object, property, edit }) => {
    if (!object.startsWith('/')) return [];
    if (property === 'target') return [object, posix.resolve(object, '..', edit(''))];
    const isRemoval = property === 'existence' && edit('link') === 'nothing';
    return isRemoval ? [] : [object];
  });
  return paths.find((path) => isWithin(path, directory));
}

/** Reads the mounts once. @returns why a mount prevents the removal of a path, if one does */
export async function readMountObstacles({
  root,
}: MachineView): Promise<(path: string) => string | undefined> {
  const own = await readMounts('/proc/self').catch((cause: unknown) => {
    throw new AppError('INVALID', `the mounts cannot be read: ${failureReason(cause)}`, { cause });
  });
  const all = [...own, ...(await readAllMounts(root))];
  return (path) => {
    const real = posix.join(root, path);
    const inside = mountWithin(real, own);
    if (inside !== undefined) return `${inside.point} is a mount point; unmount it first`;
    const outside = bindMountOf(real, own, all);
    return (
      outside && `${path} is mounted at ${outside.point}, perhaps in a container; unmount it first`
    );
  };
}

/** @throws {AppError} CONFLICT if it is no longer there */
export async function statsOf(path: string, { root }: MachineView): Promise<BigIntStats> {
  await using held = await openParent(root, path);
  const reading = held && lstat(held.folder.at(held.name), { bigint: true });
  const stats = await reading?.catch(() => undefined);
  if (stats === undefined) throw changed(path);
  return stats;
}

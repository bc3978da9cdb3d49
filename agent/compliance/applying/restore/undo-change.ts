import { pathToFileURL } from 'node:url';
import { AppError } from '@/common/base/errors';
import {
  changeText,
  type FilesChange,
  type KnownChange,
  type Permissions,
} from '../../planning/change';
import type { Before, JournalEntry } from './change-journal';

/**
 * The change that reverts another. It is refused if the target has changed since.
 * @throws {AppError} CONFLICT for an irreversible change, with the alternative
 */
export function undoOf({ id, change, before }: JournalEntry): KnownChange {
  if (change.is === 'command') {
    const { back, words } = change;
    if (back !== undefined) return { ...change, words: back, back: words };
    const message = `change ${id} cannot be undone automatically: it ran "${changeText(change).replace(/^run /, '')}"; revert its effect manually`;
    throw new AppError('CONFLICT', message);
  }
  if (change.is === 'remove-tree') {
    const message = `${change.path} cannot be restored: change ${id} removed it, and the agent keeps no backup of a directory tree`;
    throw new AppError('CONFLICT', message);
  }
  if (change.is !== 'tree') return undoOfFile(change, before);
  const stood = before.is === 'parts' ? before.parts : [];
  const parts = change.parts.map((part, at) => undoOfFile(part, stood[at] ?? { is: 'nothing' }));
  return { ...change, parts: parts.toReversed() };
}

/** @throws {AppError} CONFLICT see `undoOf` */
export function undoOfFile(change: FilesChange, before: Before): FilesChange {
  return before.is === 'nothing' || before.is === 'parts'
    ? removalOf(change)
    : restored(change, before);
}

/** Removes what a rule created. */
function removalOf(change: FilesChange): FilesChange {
  const { is, path } = change;
  if (is === 'file') return { is: 'remove', path, was: { is, content: change.content } };
  if (is === 'link') return { is: 'remove', path, was: { is, target: change.target } };
  if (is !== 'download') return { is: 'remove', path, was: { is: 'directory' } };
  return { is: 'remove', path, was: { is: 'fetched', hash: fetchedHash(change) } };
}

/** Restores the previous state. */
function restored(
  change: FilesChange,
  before: Exclude<Before, { is: 'nothing' | 'parts' }>,
): FilesChange {
  const { is, path } = change;
  if (before.is === 'copy') {
    const { copy, hash, rights } = before;
    const url = pathToFileURL(copy).href;
    if (is !== 'download') return { is: 'download', path, url, hash, was: null, rights };
    const was = fetchedHash(change);
    return { is, path, url, hash, was, ...rightsBack(change, rights) };
  }
  if (before.is === 'file') {
    const { content, rights } = before;
    if (is !== 'file') return { is: 'file', path, content, was: null, rights };
    return { is: 'file', path, content, was: change.content, ...rightsBack(change, rights) };
  }
  if (before.is === 'link') {
    return { is: 'link', path, target: before.target, was: is === 'link' ? change.target : null };
  }
  if (is === 'remove') return { is: 'directory', path, rights: before.rights };
  return { is: 'rights', path, ...rightsBack(change, before.rights) };
}

/** The hash is known after the download. */
function fetchedHash({ path, hash }: Extract<FilesChange, { is: 'download' }>) {
  if (hash !== undefined) return hash;
  const message = `cannot verify the download of ${path}: the agent was interrupted`;
  throw new AppError('CONFLICT', message);
}

/** Restores only the permissions that the change set, if they are unchanged since. */
function rightsBack(change: FilesChange, before: Permissions) {
  const { mode, uid, gid } = before;
  const given = 'rights' in change ? change.rights : {};
  const rights: Permissions = {
    // Without its previous content, the file may hold a program of the owner that it had meanwhile.
    ...(change.is !== 'rights' && setIdMode(given, before)),
    ...(given.mode !== undefined && mode !== undefined && { mode }),
    ...(given.uid !== undefined && uid !== undefined && { uid }),
    ...(given.gid !== undefined && gid !== undefined && { gid }),
  };
  return { rights, wasRights: given };
}

/** The previous mode, if it has a setuid or setgid bit that a new owner may have cleared. */
export function setIdMode({ uid, gid }: Permissions, before: Permissions): Permissions {
  const { mode = 0 } = before;
  const isSameOwner = (uid ?? before.uid) === before.uid && (gid ?? before.gid) === before.gid;
  return isSameOwner || (mode & 0o6000) === 0 ? {} : { mode };
}

import type { FileReader } from '../../files/file-reader';
import type { Permissions } from '../../planning/change';
import { failureText } from '../../planning/rule-outcome';
import type { Before } from './change-journal';
import type { Part } from './tree-parts';
import { setIdMode } from './undo-change';

/** A path that is not in its previous state. */
export interface Unrestored {
  readonly path: string;
  readonly reason: string;
}

interface PreviousState {
  readonly before: Before;
  /** Only those that the changes affected, because a restore leaves the others alone. */
  readonly rights: Permissions;
}

const NAMES_MAX = 10;

/**
 * Compares each path with its state before the first of these changes.
 * @param parts oldest first
 */
export async function compareWithPrevious(
  parts: readonly Part[],
  files: FileReader,
): Promise<Unrestored[]> {
  const unrestored: Unrestored[] = [];
  for (const [path, state] of previousStates(parts)) {
    const reason = await differenceOf(path, state, files).catch(failureText);
    if (reason !== undefined) unrestored.push({ path, reason });
  }
  return unrestored;
}

/** Such as `failed to restore /etc/a, /etc/b: …`, with the reason for the first. */
export function unrestoredText(unrestored: readonly Unrestored[]): string {
  return `failed to restore ${pathList(unrestored.map(({ path }) => path))}: ${unrestored[0]?.reason}`;
}

export function pathList(paths: readonly string[]): string {
  const all = [...new Set(paths)];
  const more = all.length > NAMES_MAX ? ` and ${all.length - NAMES_MAX} more` : '';
  return all.slice(0, NAMES_MAX).join(', ') + more;
}

function previousStates(parts: readonly Part[]): Map<string, PreviousState> {
  const states = new Map<string, PreviousState>();
  for (const part of parts) {
    const [{ path }, before] = part;
    const older = states.get(path);
    // A change of permissions stores no content.
    const isFirst = older === undefined || older.before.is === 'other';
    const rights = { ...affectedRights(part), ...older?.rights };
    states.set(path, { before: isFirst ? before : older.before, rights });
  }
  return states;
}

function affectedRights([change, before]: Part): Permissions {
  if (!('rights' in before)) return {};
  if (!('rights' in change)) return before.rights;
  const affected = Object.entries(before.rights).filter(([key]) => key in change.rights);
  return { ...Object.fromEntries(affected), ...setIdMode(change.rights, before.rights) };
}

async function differenceOf(
  path: string,
  { before, rights }: PreviousState,
  files: FileReader,
): Promise<string | undefined> {
  const facts = await files.facts(path);
  if (before.is === 'nothing' || before.is === 'parts')
    return facts === undefined ? undefined : 'it did not exist before';
  if (facts === undefined) return 'it is missing';
  if (!(await hasContent(path, before, files))) return 'its content differs from the backup';
  const { mode = facts.mode, uid = facts.uid, gid = facts.gid } = rights;
  const isSame = mode === facts.mode && uid === facts.uid && gid === facts.gid;
  return isSame ? undefined : 'its permissions differ from the backup';
}

async function hasContent(path: string, before: Before, files: FileReader): Promise<boolean> {
  if (before.is === 'file') return (await files.text(path)) === before.content;
  if (before.is === 'link') return (await files.link(path)) === before.target;
  if (before.is !== 'copy') return true;
  return (await files.hash(path, before.hash.algorithm)) === before.hash.digits;
}

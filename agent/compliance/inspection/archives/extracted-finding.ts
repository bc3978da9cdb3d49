import { posix } from 'node:path';
import { grouped } from '@/common/base/grouped';
import type { Difference } from '@/common/compliance/compliance';
import type { Claim } from '../../definitions/claims';
import { COMPLIANT, type Finding, unverifiedFinding } from '../../definitions/define-rule-type';
import type { Change, FilesChange, Permissions, UnpackChange } from '../../planning/change';
import type { Accounts } from '../accounts';
import type { MachineView } from '../machine-view';
import { rightsDifferences } from '../rights';
import { readSystemPaths } from '../system-paths';
import { absentPathFinding } from '../text-finding';
import { archiveContents } from './archive-contents';
import { type InstalledEntry, installedEntries } from './installed-entries';

const REPORTED_FILES_MAX = 20;
const EXECUTABLE = 0o100;

interface Drift {
  readonly installed: InstalledEntry;
  readonly differences: readonly Difference[];
  /** Absent if the entry has to be extracted again. */
  readonly rights?: Permissions;
}

interface Comparison {
  readonly owner: Permissions;
  readonly verifies: boolean;
  readonly accounts: Accounts;
}

/**
 * Compares the extracted files with their archive. What another rule manages is left to that rule.
 * @param verifies also compares existence and content, and not only the owner
 */
export async function extractedFinding(
  change: UnpackChange,
  verifies: boolean,
  machine: MachineView,
): Promise<Finding> {
  const { path: directory, owner = {} } = change;
  const contents = await archiveContents(change, machine);
  if (typeof contents === 'string') return unverifiedFinding(`the files in ${directory}`, contents);
  const comparison = { owner, verifies, accounts: await machine.accounts() };
  const { root } = machine;
  const suspects = (
    await installedEntries(contents, { root, directory, comparesContent: verifies })
  ).filter((installed) => driftOf(installed, comparison, []) !== undefined);
  if (suspects.length === 0) return COMPLIANT;
  const claims = grouped((await machine.otherClaims?.())?.claims ?? [], ({ object }) => object);
  const whySystem = await readSystemPaths(machine);
  const drifts = suspects.flatMap((installed) => {
    const { path, facts } = installed;
    if (isReplaced(path, claims) || (facts?.kind === 'directory' && whySystem(path))) return [];
    return driftOf(installed, comparison, claims.get(path) ?? []) ?? [];
  });
  return findingOf(drifts, change, machine);
}

/** Whether another rule removes the path or a parent, or makes it a symlink. */
function isReplaced(path: string, claims: ReadonlyMap<string, readonly Claim[]>): boolean {
  const isOwn = claims
    .get(path)
    ?.some(
      ({ property, edit }) => property === 'existence' && /^(?:nothing|link)$/.test(edit('file')),
    );
  return isOwn === true || (path !== '/' && isReplaced(posix.dirname(path), claims));
}

function driftOf(
  installed: InstalledEntry,
  { owner, verifies, accounts }: Comparison,
  claims: readonly Claim[],
): Drift | undefined {
  const { entry, path, facts } = installed;
  const isManaged = (pattern: RegExp): boolean =>
    claims.some(({ property }) => pattern.test(property));
  const found = verifies ? damageOf(installed, isManaged) : undefined;
  if (found !== undefined)
    return { installed, differences: [{ what: path, expected: 'as in the archive', found }] };
  if (facts?.kind !== entry.kind || entry.kind === 'link') return undefined;
  const rights: Permissions = {
    ...(owner.uid !== undefined && !isManaged(/^owner$/) && { uid: owner.uid }),
    ...(owner.gid !== undefined && !isManaged(/^group$/) && { gid: owner.gid }),
  };
  const differences = rightsDifferences(path, rights, facts, accounts);
  return differences.length === 0 ? undefined : { installed, differences, rights };
}

function damageOf(
  { entry, facts, isModified }: InstalledEntry,
  isManaged: (property: RegExp) => boolean,
): string | undefined {
  if (facts === undefined) return 'deleted';
  if (facts.kind !== entry.kind)
    return facts.kind === 'other' ? 'a special file' : `a ${facts.kind}`;
  if (isModified) return isManaged(/^content$| hash$/) ? undefined : 'modified';
  const hasOtherMode = entry.kind === 'file' && ((facts.mode ^ entry.mode) & EXECUTABLE) !== 0;
  if (!hasOtherMode || isManaged(/^permissions$/)) return undefined;
  return facts.mode & EXECUTABLE ? 'executable' : 'not executable';
}

function isReplaceable(kind: string): boolean {
  return kind === 'file' || kind === 'link';
}

async function findingOf(
  drifts: readonly Drift[],
  change: UnpackChange,
  { files }: MachineView,
): Promise<Finding> {
  const removals: Change[] = [];
  const only: string[] = [];
  const parts: FilesChange[] = [];
  let remark: string | undefined;
  for (const { installed, rights } of drifts) {
    const { entry, path, facts } = installed;
    const isDirectory = entry.kind === 'directory';
    if (rights !== undefined) parts.push({ is: 'rights', path, rights, isDirectory });
    else if (facts === undefined || facts.kind === entry.kind) only.push(entry.name);
    else if (![entry.kind, facts.kind].every(isReplaceable))
      remark ??= `${path} may hold other data and is not replaced; move it away, or manage it with a rule`;
    else {
      removals.push(...(await absentPathFinding(path, files)).changes);
      only.push(entry.name);
    }
  }
  return {
    differences: drifts.slice(0, REPORTED_FILES_MAX).flatMap(({ differences }) => differences),
    changes: [
      ...removals,
      ...(only.length > 0 ? [{ ...change, only }] : []),
      ...(parts.length > 0 ? [{ is: 'tree', path: change.path, parts } as const] : []),
    ],
    ...(remark !== undefined && { remark }),
  };
}

import { posix } from 'node:path';
import { hasEscapedBytes } from '@/agent/platform/lossless-text';
import { AppError } from '@/common/base/errors';
import {
  COMPLIANT,
  type Finding,
  manualFinding,
  unverifiedFinding,
} from '../../definitions/define-rule-type';
import type { FileReader } from '../../files/file-reader';
import { isWithin } from '../../files/is-within';
import { resolveLinks } from '../../files/read-linked';
import type { Change } from '../../planning/change';
import type { MachineView } from '../machine-view';
import { readSystemPaths } from '../system-paths';
import { managedPathIn, readMountObstacles, statsOf, treeRemoval } from './absent-directory';
import { readProcessUse } from './process-use';
import { isNewer, type Release } from './release-order';

/** The subdirectories that have `count` newer ones, unless something still needs them. */
export async function oldReleasesFinding(
  directory: string,
  count: number,
  machine: MachineView,
): Promise<Finding> {
  const present = await releasesIn(directory, machine);
  const releases = [...present, ...(await draftedReleases(directory, machine))];
  if (releases.length <= count) return COMPLIANT;
  const whySystem = await readSystemPaths(machine);
  const reason = whySystem(directory, true);
  if (reason !== undefined)
    throw new AppError(
      'FORBIDDEN',
      `keep_newest never removes anything from ${directory}, because ${reason}; keep the releases in a directory of their own`,
    );
  const old = present
    .filter((release) => releases.filter((other) => isNewer(other, release)).length >= count)
    .map(({ name }) => posix.join(directory, name))
    .filter((path) => whySystem(path) === undefined);
  const what = `the age of the subdirectories of ${directory}`;
  if (old.length > 0) return removalFinding(directory, old, count, machine);
  return releases.some(({ createdNs }) => createdNs === 0n)
    ? unverifiedFinding(what, 'the file system records no creation times; name them by version')
    : COMPLIANT;
}

async function removalFinding(
  directory: string,
  old: readonly string[],
  count: number,
  machine: MachineView,
): Promise<Finding> {
  const { root, files } = machine;
  const { claims = [], unsettled } = (await machine.otherClaims?.()) ?? {};
  const targets = await linkTargets(directory, files);
  const unlinked = old.filter(
    (path) => !targets.some((each) => isWithin(each, path)) && !managedPathIn(path, claims),
  );
  if (unlinked.length === 0) return COMPLIANT;
  const { paths, doubt } = await readProcessUse(root, posix.join(root, directory));
  const mountObstacle = await readMountObstacles(machine);
  const unused = unlinked.filter(
    (path) =>
      ![...paths].some((each) => isWithin(each, posix.join(root, path))) && !mountObstacle(path),
  );
  if (unused.length === 0) return COMPLIANT;
  if (doubt !== undefined) return unverifiedFinding(`that ${unused[0]} is unused`, doubt);
  const found = `a release older than the newest ${count}`;
  const differences = unused.map((what) => ({ what, expected: 'nothing', found }));
  if (unsettled !== undefined) return manualFinding(differences, unsettled);
  const changes: Change[] = [];
  for (const path of unused) changes.push(await treeRemoval(path, machine));
  return { differences, changes };
}

/** A preview also counts the releases that its rules are about to create. */
async function draftedReleases(directory: string, machine: MachineView): Promise<Release[]> {
  if (machine.undeployed !== 'preview') return [];
  const { claims = [] } = (await machine.otherClaims?.()) ?? {};
  const existing = await machine.files.names(directory);
  const names = claims.flatMap(({ object, property, edit }) => {
    if (property !== 'existence' || !object.startsWith(`${directory}/`)) return [];
    const [name = '', ...below] = posix.relative(directory, object).split('/');
    const isCreated =
      below.length > 0 ? /^(?:file|directory|link)$/.test(edit('')) : edit('') === 'directory';
    return isCreated && !name.startsWith('.') && !existing.includes(name) ? [name] : [];
  });
  return [...new Set(names)].map((name) => ({ name, createdNs: 2n ** 63n }));
}

/** Hidden directories, such as `.git`, are not releases. */
async function releasesIn(directory: string, machine: MachineView): Promise<Release[]> {
  const releases: Release[] = [];
  for (const name of (await machine.files.names(directory)).toSorted()) {
    if (name.startsWith('.') || name === 'lost+found' || hasEscapedBytes(name)) continue;
    const stats = await statsOf(posix.join(directory, name), machine);
    if (stats.isDirectory()) releases.push({ name, createdNs: stats.birthtimeNs });
  }
  return releases;
}

/** Every path through which the symlinks in the directory, and those beside it, are resolved. */
async function linkTargets(directory: string, files: FileReader): Promise<string[]> {
  const visited: string[] = [];
  const recording: FileReader = {
    ...files,
    facts(path) {
      visited.push(path);
      return files.facts(path);
    },
  };
  for (const folder of [directory, posix.dirname(directory)]) {
    for (const name of await files.names(folder === '/' ? '' : folder)) {
      const path = posix.join(folder, name);
      if ((await files.facts(path))?.kind === 'link') await resolveLinks(path, recording);
    }
  }
  return visited;
}

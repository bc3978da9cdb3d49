import { posix } from 'node:path';
import type { Label, LabelReader } from './label-reader';

export interface WrongLabel {
  readonly path: string;
  readonly found: string;
  readonly expected: string;
  /** Someone may have set it with `chcon` so that a service works. Correcting it could stop that. */
  readonly mayBeIntended: boolean;
}

/** A file has one of these if it was moved from a temporary or home directory, or never labelled. */
const ACCIDENTAL_TYPE =
  /^(?:unlabeled|file|default|etc_runtime|user_home|admin_home|(?:\w+_)?tmp)_t$/;

/**
 * The paths whose label differs from the policy, parents first.
 * @param areNew they were just created, so nobody has chosen their labels
 * @throws {AppError} INVALID if a program fails
 */
export async function wrongLabels(
  paths: readonly string[],
  read: LabelReader,
  areNew = false,
): Promise<WrongLabel[]> {
  const labels = new Map(await read(paths));
  const wrong = [...labels].filter(([, label]) => isWrong(label)).map(([path]) => path);
  if (wrong.length === 0) return [];
  const parents = new Set(wrong.flatMap(parentsOf).filter((path) => !labels.has(path)));
  for (const [path, label] of await read([...parents])) labels.set(path, label);
  const created = new Set(areNew ? paths : []);
  return wrong.toSorted().map((path) => {
    const { found, expected = '' } = labels.get(path) ?? { found: '' };
    return { path, found, expected, mayBeIntended: mayBeIntended(path, labels, created) };
  });
}

function isWrong({ found, expected = found }: Label): boolean {
  return found !== expected;
}

/** A label is an accident if it has an accidental type, or was inherited from an ordinary parent. */
function mayBeIntended(
  path: string,
  labels: ReadonlyMap<string, Label>,
  created: ReadonlySet<string>,
): boolean {
  const [own, parentPath] = [labels.get(path), posix.dirname(path)];
  if (own === undefined || path === '/') return true;
  const parent = labels.get(parentPath);
  const isInherited = own.found === parent?.found;
  const isCustom = parent && isWrong(parent) && mayBeIntended(parentPath, labels, created);
  // The policy has no type for the parent, or lets administrators choose it.
  const isChosen = isInherited && parent.expected === undefined;
  if (isCustom || isChosen) return true;
  return !(isInherited || created.has(path) || ACCIDENTAL_TYPE.test(own.found));
}

function parentsOf(path: string): string[] {
  return path === '/' ? [] : [posix.dirname(path), ...parentsOf(posix.dirname(path))];
}

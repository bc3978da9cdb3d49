import { basename } from 'node:path';
import type { PackedCollector } from '@/agent/collectors/packed-collector';
import { templateErrors } from '@/agent/compliance/generators/template-errors';
import { CHECKS_ROOT } from '@/agent/monitoring/roles/compiled-role';
import type { Pack, PackTree } from '@/agent/packs/pack-tree';
import { shapeProblem } from '@/agent/packs/shape-path';
import { didYouMean } from '@/common/base/nearest';
import { PACK_FILE_KINDS } from '@/common/base/pack';
import type { Language } from '@/common/expression/parser';
import type { Path } from '@/common/expression/path';
import { overrideErrors } from '@/common/monitoring/override-errors';
import { packValidators } from './pack-validators';

type PathProblem = (path: Path) => string | undefined;

/**
 * Finds references that match no collector, parameter or check of these packs, each with its file,
 * line and a suggestion. An agent accepts such files, because another pack may supply the value.
 * @param collectors the tree's collectors; the shape of a broken one is unknown
 */
export function pathErrors(
  tree: Pick<PackTree, 'packs'>,
  collectors: readonly PackedCollector[],
  language: Language,
): readonly string[] {
  const ofCollectors = collectorProblem(tree.packs, collectors);
  const ofChecks = checkProblem(tree.packs);
  return tree.packs.flatMap((pack) => {
    const problems: Readonly<Record<string, PathProblem>> = {
      collector: ofCollectors,
      parameters: parameterProblem(pack),
      [CHECKS_ROOT]: ofChecks,
    };
    const pathProblem: PathProblem = (path) =>
      Object.hasOwn(problems, path.root) ? problems[path.root]?.(path) : undefined;
    const strict = { ...language, pathProblem };
    const validators = packValidators(strict);
    const inFiles = PACK_FILE_KINDS.flatMap((kind) =>
      pack.files[kind]
        .filter(({ enabled }) => enabled)
        .flatMap((file) => validators[kind]?.(file) ?? []),
    );
    return [
      ...new Set([
        ...inFiles,
        ...overrideErrors(pack),
        ...templateErrors({ packs: [pack] }, strict),
      ]),
    ];
  });
}

function collectorProblem(
  packs: readonly Pack[],
  collectors: readonly PackedCollector[],
): PathProblem {
  const shapes = new Map(
    collectors.flatMap((each) =>
      each.kind === 'ready' ? [[each.collector.name, each.collector.shape] as const] : [],
    ),
  );
  const unreadable = new Set([
    ...collectors.flatMap((each) => (each.kind === 'broken' ? [each.name] : [])),
    ...packs.flatMap(({ notLoaded }) => notLoaded.map(originalName)),
  ]);
  return ({ segments: [name = '', ...rest] }) => {
    const shape = shapes.get(name);
    if (shape !== undefined) return shapeProblem(shape, rest, `collector.${name}`);
    if (unreadable.has(name)) return undefined;
    return sentence(`collector ${name.slice(0, 64)} not found`, name, [...shapes.keys()]);
  };
}

/** `collector_vmware.py` is the collector `vmware` of the original. */
function originalName(path: string): string {
  return basename(path, '.py').replace(/^collector_/, '');
}

function parameterProblem({ name: pack, parameters }: Pack): PathProblem {
  const names = parameters.map(({ name }) => name);
  return ({ segments: [name = ''] }) =>
    names.includes(name)
      ? undefined
      : sentence(`the pack ${pack} has no parameter ${name.slice(0, 64)}`, name, names);
}

function checkProblem(packs: readonly Pack[]): PathProblem {
  const ids = packs.flatMap(({ files }) => files.checks.map(({ pack, name }) => `${pack}.${name}`));
  return ({ segments: [pack = '*', name = '*'] }) => {
    const id = `${pack}.${name}`;
    const isThere = pack === '*' || name === '*' || ids.includes(id);
    return isThere ? undefined : sentence(`check ${id.slice(0, 128)} not found`, id, ids);
  };
}

function sentence(what: string, word: string, known: readonly string[]): string {
  return known.length === 0 ? `${what}.` : `${what}; ${didYouMean(word, known)}.`;
}

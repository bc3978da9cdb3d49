import { basename } from 'node:path';
import type { PackedCollector } from '@/agent/collectors/packed-collector';
import { templateErrors } from '@/agent/compliance/generators/template-errors';
import { orderErrors } from '@/agent/compliance/planning/file-order';
import { CHECKS_ROOT } from '@/agent/monitoring/roles/compiled-role';
import type { Pack, PackFile, PackTree } from '@/agent/packs/pack-tree';
import { shapeProblem } from '@/agent/packs/shape-path';
import { didYouMean, nearest } from '@/common/base/nearest';
import { PACK_FILE_KINDS } from '@/common/base/pack';
import type { Language } from '@/common/expression/parser';
import type { Path } from '@/common/expression/path';
import { type OverriddenPack, overrideErrors } from '@/common/monitoring/override-errors';
import { type HostDefinitions, NO_HOST_DEFINITIONS } from '@/common/packs/pack-validation';
import { mayBeReplaced } from './host-assumptions';
import { packValidators } from './pack-validators';

const LISTED_NAMES_MAX = 20;

type PathProblem = (path: Path, file?: PackFile) => string | undefined;

interface PathErrorOptions {
  readonly hosts?: HostDefinitions;
  /** The packs whose references are checked. Default: all. */
  readonly packs?: readonly Pack[];
}

/**
 * Finds references that match no collector, parameter or check of these packs, each with its file,
 * line and a suggestion. An agent accepts such files, because another pack may supply the value.
 * @param collectors the tree's collectors; the shape of a broken one is unknown
 */
export function pathErrors(
  tree: Pick<PackTree, 'packs'>,
  collectors: readonly PackedCollector[],
  language: Language,
  { hosts = NO_HOST_DEFINITIONS, packs = tree.packs }: PathErrorOptions = {},
): readonly string[] {
  const ofCollectors = collectorProblem(tree.packs, collectors, hosts);
  const ofChecks = checkProblem(tree.packs, hosts);
  const checksNames = !hosts.assumed?.includes('references');
  return packs.flatMap((pack) => {
    const own = withHostNames(pack, hosts);
    const problems: Readonly<Record<string, PathProblem>> = {
      collector: ofCollectors,
      ...(checksNames && { parameters: parameterProblem(own), [CHECKS_ROOT]: ofChecks }),
    };
    const strict = (file?: PackFile): Language => ({
      ...language,
      pathProblem: (path) =>
        Object.hasOwn(problems, path.root) ? problems[path.root]?.(path, file) : undefined,
    });
    const inFiles = PACK_FILE_KINDS.flatMap((kind) =>
      pack.files[kind]
        .filter(({ enabled }) => enabled)
        .flatMap((file) => packValidators(strict(file))[kind]?.(file) ?? []),
    );
    return [
      ...new Set([
        ...inFiles,
        ...(checksNames ? overrideErrors(own) : []),
        ...templateErrors({ packs: [withHostTemplates(pack, hosts)] }, strict()),
        ...orderErrors(tree.packs, pack.name),
      ]),
    ];
  });
}

/** Adds an empty template for each one that hosts are assumed to have. */
function withHostTemplates(pack: Pack, { assumed }: HostDefinitions): Pack {
  if (!assumed?.includes('templates')) return pack;
  const onHosts = pack.files.generators
    .map(({ document }) => ({ name: String(Object(document).template), text: () => '' }))
    .filter(({ name }) => !pack.templates.some((own) => own.name === name));
  return { ...pack, templates: [...pack.templates, ...onHosts] };
}

/** Adds the parameters and checks that hosts define for the pack. */
function withHostNames(
  { name: pack, parameters, files }: Pack,
  hosts: HostDefinitions,
): OverriddenPack {
  const namesIn = (ids: readonly string[]): string[] =>
    ids.filter((id) => id.startsWith(`${pack}.`)).map((id) => id.slice(pack.length + 1));
  return {
    name: pack,
    parameters: [
      ...parameters,
      ...namesIn(hosts.parameters).map((name) => ({ name, place: '', value: [] })),
    ],
    files: {
      devices: files.devices,
      checks: [...files.checks, ...namesIn(hosts.checks).map((name) => ({ name, document: {} }))],
    },
  };
}

function collectorProblem(
  packs: readonly Pack[],
  collectors: readonly PackedCollector[],
  hosts: HostDefinitions,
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
  return ({ segments: [name = '', ...rest] }, file) => {
    // A host's collector may replace a built-in one, with another shape.
    if (hosts.collectors.includes(name)) return undefined;
    const shape = shapes.get(name);
    if (shape !== undefined) {
      const problem = shapeProblem(shape, rest, `collector.${name}`);
      return problem === undefined || mayBeReplaced(hosts, name, file) ? undefined : problem;
    }
    if (unreadable.has(name) || hosts.assumed?.includes('references')) return undefined;
    return sentence(`collector ${name.slice(0, 64)} not found`, name, [...shapes.keys()]);
  };
}

/** `collector_vmware.py` is the collector `vmware` of the original. */
export function originalName(path: string): string {
  return basename(path, '.py').replace(/^collector_/, '');
}

function parameterProblem({ name: pack, parameters }: OverriddenPack): PathProblem {
  const names = parameters.map(({ name }) => name);
  return ({ segments: [name = ''] }) =>
    names.includes(name)
      ? undefined
      : sentence(`the pack ${pack} has no parameter ${name.slice(0, 64)}`, name, names);
}

function checkProblem(packs: readonly Pack[], hosts: HostDefinitions): PathProblem {
  const ids = packs.flatMap(({ files }) => files.checks.map(({ pack, name }) => `${pack}.${name}`));
  return ({ segments: [pack = '*', name = '*'] }) => {
    const id = `${pack}.${name}`;
    const isThere = pack === '*' || name === '*' || ids.includes(id) || hosts.checks.includes(id);
    return isThere ? undefined : sentence(`check ${id.slice(0, 128)} not found`, id, ids);
  };
}

function sentence(what: string, word: string, known: readonly string[]): string {
  const isTooMany =
    known.length > LISTED_NAMES_MAX && nearest(word.slice(0, 64), known) === undefined;
  return known.length === 0 || isTooMany ? `${what}.` : `${what}; ${didYouMean(word, known)}.`;
}

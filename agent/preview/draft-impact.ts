import { isDeepStrictEqual } from 'node:util';
import { CollectorAbsence } from '@/agent/monitoring/expression/collector-scope';
import type { Evaluator } from '@/agent/monitoring/expression/evaluator';
import { restrictedFacts } from '@/agent/monitoring/expression/restricted-facts';
import type { Draft } from '@/agent/packs/pack-store';
import type { Pack, PackTree } from '@/agent/packs/pack-tree';
import { parameterScope } from '@/agent/packs/parameter-scope';
import { ExpressionError } from '@/common/expression/errors';
import { compileGroupSet } from '@/common/expression/group-set/group-set';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import { createProgram } from '@/common/expression/program';
import { isTrue, Missing } from '@/common/expression/values';
import { watchAppliesTo } from '@/common/monitoring/watch';
import { IMPACT_FILES_MAX, type PackImpact, UNKNOWN_IMPACT } from '@/common/packs/pack-impact';
import type { PackFileChange } from '@/common/packs/pack-revision';
import { type DefinitionPart, definitionParts } from './definition-parts';

export interface ImpactDeps {
  readonly present: PackTree;
  readonly evaluators: Readonly<
    Record<'own' | 'reserved', Pick<Evaluator, 'language' | 'surroundings'>>
  >;
  readonly groups: ReadonlySet<string>;
  /** The node's ID and names. */
  readonly names: readonly string[];
}

interface Part extends DefinitionPart {
  readonly pack: Pack;
  readonly file: string;
  readonly isCheck: boolean;
}

/** Undefined if it cannot be determined. */
type Verdict = boolean | undefined;

/** Finds the definitions that a draft changes for this node, before or after which they apply. */
export async function draftImpact(
  changes: readonly PackFileChange[],
  { tree, faults }: Draft,
  deps: ImpactDeps,
): Promise<PackImpact> {
  if (faults.length > 0) return UNKNOWN_IMPACT;
  const verdicts: [file: string, Verdict][] = [];
  for (const name of new Set(changes.map(({ path }) => path.split('/')[0]))) {
    const find = ({ packs }: PackTree) => packs.find((pack) => pack.name === name);
    verdicts.push(...(await new PackChange(find(deps.present), find(tree), deps).verdicts()));
  }
  const files = new Set(verdicts.filter(([, verdict]) => verdict).map(([file]) => file));
  return {
    files: [...files].slice(0, IMPACT_FILES_MAX),
    isUncertain: verdicts.some(([, verdict]) => verdict === undefined),
  };
}

class PackChange {
  readonly #deps: ImpactDeps;
  readonly #before: ReadonlyMap<string, Part>;
  readonly #after: ReadonlyMap<string, Part>;
  /** Each matches the references to one changed parameter. */
  readonly #parameters: readonly RegExp[];
  /** A changed parameter is not referenced by name, such as a collector's. */
  readonly #hasIndirectChange: boolean;
  /** The results of loaded conditions. Only these may inspect the host. */
  readonly #loaded = new Map<string, Verdict>();

  constructor(before: Pack | undefined, after: Pack | undefined, deps: ImpactDeps) {
    this.#deps = deps;
    this.#before = partsOf(before, deps.groups);
    this.#after = partsOf(after, deps.groups);
    this.#parameters = (after?.parameters ?? [])
      .filter(({ name, value }) =>
        before?.parameters.some((was) => was.name === name && !isDeepStrictEqual(was.value, value)),
      )
      .map(({ name }) => new RegExp(`parameters\\W{1,3}${name}\\b`));
    const text = [...this.#after.values()].map((part) => part.content + selectorOf(part)).join();
    this.#hasIndirectChange = this.#parameters.some((reference) => !reference.test(text));
  }

  async verdicts(): Promise<[file: string, Verdict][]> {
    const verdicts: [string, Verdict][] = [];
    for (const [key, part] of new Map([...this.#before, ...this.#after]))
      verdicts.push([part.file, await this.#affects(key, part)]);
    return verdicts;
  }

  async #affects(key: string, part: Part): Promise<Verdict> {
    const [before, after] = [this.#before.get(key), this.#after.get(key)];
    const differs = (one = '', other = '') => one !== other || this.#readsChange(one);
    const isEdited = differs(before?.content, after?.content);
    const isMoved = differs(selectorOf(before), selectorOf(after));
    const isIndirect =
      this.#hasIndirectChange && (part.isCheck || /\bparameters(?![."])/.test(part.content));
    if (!isEdited && !isMoved && !isIndirect) return false;
    const applies = [await this.#applies(before, true), await this.#applies(after, false)];
    if (isEdited && applies.includes(true)) return true;
    if (applies.includes(undefined)) return undefined;
    if (applies[0] !== applies[1]) return true;
    return isIndirect && applies[0] ? undefined : false;
  }

  #readsChange(text: string): boolean {
    return this.#parameters.some((reference) => reference.test(text));
  }

  async #applies(part: Part | undefined, isLoaded: boolean): Promise<Verdict> {
    const { groups, names } = this.#deps;
    if (part === undefined) return false;
    if (part.watch) return watchAppliesTo(part.watch, names, groups);
    if (part.group && !compileGroupSet(readGroupSet(part.group))(groups)) return false;
    let verdict: Verdict = true;
    for (const condition of part.conditions.filter((each) => each !== null)) {
      const holds = await this.#holds(condition, part.pack, isLoaded);
      if (holds === false) return false;
      verdict &&= holds;
    }
    return verdict;
  }

  async #holds(condition: string, pack: Pack, isLoaded: boolean): Promise<Verdict> {
    if (this.#loaded.has(condition) && (isLoaded || !this.#readsChange(condition)))
      return this.#loaded.get(condition);
    const verdict = await evaluate(condition, pack, isLoaded, this.#deps);
    if (isLoaded) this.#loaded.set(condition, verdict);
    return verdict;
  }
}

async function evaluate(
  condition: string,
  pack: Pack,
  isLoaded: boolean,
  { evaluators }: ImpactDeps,
): Promise<Verdict> {
  const evaluator = isLoaded ? evaluators.own : evaluators.reserved;
  const context = evaluator.surroundings({ parameters: parameterScope(pack) });
  let isRefused = false;
  const refuse = (): void => {
    isRefused = true;
  };
  const host = isLoaded ? context.host : context.host && restrictedFacts(context.host, refuse);
  try {
    const value = await createProgram(condition, evaluator.language).resolve({ ...context, host });
    if (isRefused) return undefined;
    if (value instanceof CollectorAbsence) return false;
    return value instanceof Missing ? undefined : isTrue(value);
  } catch (error) {
    if (error instanceof ExpressionError) return undefined;
    throw error;
  }
}

function selectorOf(part: Part | undefined): string {
  return JSON.stringify([part?.group, part?.watch, part?.conditions]);
}

function partsOf(pack: Pack | undefined, groups: ReadonlySet<string>): ReadonlyMap<string, Part> {
  const parts = new Map<string, Part>();
  if (pack === undefined) return parts;
  for (const each of Object.values(pack.files).flat()) {
    const file = `${pack.name}/${each.kind}/${each.name}`;
    for (const part of each.enabled ? definitionParts(each, pack, groups) : [])
      parts.set(`${file} ${part.name}`, { ...part, pack, file, isCheck: each.kind === 'checks' });
  }
  return parts;
}

import { applicability } from '@/agent/monitoring/checks/applicability';
import { type CompiledCheck, compileCheck } from '@/agent/monitoring/checks/compiled-check';
import { listItems, withoutSkipped } from '@/agent/monitoring/checks/run-items';
import type { Evaluator } from '@/agent/monitoring/expression/evaluator';
import { restrictedFacts } from '@/agent/monitoring/expression/restricted-facts';
import type { Pack } from '@/agent/packs/pack-tree';
import { parameterScope } from '@/agent/packs/parameter-scope';
import { rankOf } from '@/common/base/check-counts';
import type { EvaluationContext } from '@/common/expression/frame';
import type { RootScope } from '@/common/expression/scope';
import { Missing } from '@/common/expression/values';
import { ITEM_LIMITS } from '@/common/monitoring/check';
import { resolveCheck } from '@/common/monitoring/evaluate-check';
import { itemScope, type ListedItem, parentOf } from '@/common/monitoring/listed-items';
import type { PackPreview, PreviewedCheck } from '@/common/packs/pack-preview';
import { changedDefinitions, type Definition } from './changed-definitions';

export interface CheckPreviewDeps {
  /** Can read the agent's data, but not the host. */
  readonly evaluator: Pick<Evaluator, 'language' | 'surroundings'>;
  readonly groups: ReadonlySet<string>;
}

interface Known {
  readonly state: PreviewedCheck['before'];
  readonly output: string;
  /** Why the result cannot be determined here. */
  readonly doubt: string;
}

const ABSENT: Known = { state: 'absent', output: '', doubt: '' };
const OUTPUT_LENGTH = 500;

/** Evaluates the current and draft versions of each check whose definition or parameters change. */
export async function previewChecks(
  before: readonly Pack[],
  after: readonly Pack[],
  deps: CheckPreviewDeps,
): Promise<Pick<PackPreview, 'checks' | 'unknown'>> {
  const checks: PreviewedCheck[] = [];
  const unknown: string[] = [];
  for (const { id, was, will } of changedDefinitions('checks', before, after)) {
    const now = await evaluated(was, deps);
    const then = await evaluated(will, deps);
    const doubt = then.doubt || now.doubt;
    if (doubt !== '') unknown.push(`${id}: ${doubt}`);
    else if (now.state !== then.state) {
      const output = then.output.slice(0, OUTPUT_LENGTH);
      checks.push({ check: id, before: now.state, after: then.state, output });
    }
  }
  return { checks, unknown };
}

async function evaluated(defined: Definition | undefined, deps: CheckPreviewDeps): Promise<Known> {
  if (defined === undefined) return ABSENT;
  const { evaluator, groups } = deps;
  const check = compileCheck(defined.file, evaluator.language);
  const parameters = parameterScope(defined.pack);
  let isRefused = false;
  const around = (variables?: RootScope, item?: RootScope) => {
    const made = evaluator.surroundings({
      parameters,
      ...(variables && { variables }),
      ...(item && { item }),
    });
    const host =
      made.host &&
      restrictedFacts(made.host, () => {
        isRefused = true;
      });
    return { ...made, host };
  };
  const selection = await applicability(check, around(), groups);
  if (isRefused) return { ...ABSENT, doubt: NO_HOST_ACCESS };
  if (!selection.applies) return ABSENT;
  const doubt = selection.failure?.reason ?? doubtOf(check);
  if (doubt !== '') return { ...ABSENT, doubt };
  const found = await worstResult(check, around);
  return isRefused ? { ...ABSENT, doubt: NO_HOST_ACCESS } : { ...found, doubt };
}

async function worstResult(
  check: CompiledCheck,
  around: (variables?: RootScope, item?: RootScope) => EvaluationContext,
): Promise<Omit<Known, 'doubt'>> {
  if (check.items === null) return resolveCheck(check, around);
  const items = await listItems(check.items.list, around());
  if (items instanceof Missing) return { state: 'unknown', output: items.reason };
  const contextOf = (item: ListedItem) => (variables?: RootScope) =>
    around(variables, itemScope(item));
  // A preview remembers no items, so none has monitored children.
  const parents = items.filter((item) => parentOf(item) === undefined);
  const measurable = await withoutSkipped(check, parents.slice(0, ITEM_LIMITS.count), contextOf);
  const results = await Promise.all(measurable.map((item) => resolveCheck(check, contextOf(item))));
  const [worst] = results.sort((a, b) => rankOf(a.state) - rankOf(b.state));
  return worst ?? { state: 'ok', output: 'nothing to check' };
}

export const NO_HOST_ACCESS = 'previews do not inspect the host';

function doubtOf({ definition, usesHistory }: CompiledCheck): string {
  if (usesHistory) return 'previews do not compare values with their history';
  if (definition.source.kind === 'plugin') return 'previews do not run programs';
  if (definition.source.kind === 'passive') return 'passive checks cannot be previewed';
  return '';
}

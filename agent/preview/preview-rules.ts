import { compileRules } from '@/agent/compliance/compiled-rules';
import type { RuleSource } from '@/agent/compliance/compliance';
import type { KnownNodes } from '@/agent/compliance/generators/cluster-values';
import { compileGenerator } from '@/agent/compliance/generators/compile-generator';
import type { OpenCompliance } from '@/agent/compliance/open-compliance';
import { type PlanRulesDeps, planRules } from '@/agent/compliance/plan-rules';
import type { Evaluator } from '@/agent/monitoring/expression/evaluator';
import type { Pack } from '@/agent/packs/pack-tree';
import { parameterScope } from '@/agent/packs/parameter-scope';
import type { PlannedRule } from '@/common/compliance/compliance';
import type { PreviewedRule } from '@/common/packs/pack-preview';

export interface RulePreviewDeps extends Pick<PlanRulesDeps, 'machine' | 'enforcer'> {
  readonly evaluator: Pick<Evaluator, 'language' | 'surroundings'>;
  readonly nodes: KnownNodes;
  readonly waivers: OpenCompliance['waivers'];
}

const DIFF_LENGTH = 8_000;
const TEXT_LENGTH = 1_000;

/** Rules and generated files whose status or planned changes would differ. */
export async function previewRules(
  before: readonly Pack[],
  after: readonly Pack[],
  deps: RulePreviewDeps,
): Promise<readonly PreviewedRule[]> {
  const was = await planned(before, deps);
  const will = await planned(after, deps);
  return [...new Set([...was.keys(), ...will.keys()])].flatMap((key): PreviewedRule[] => {
    const [one, other] = [was.get(key), will.get(key)];
    if (textOf(one) === textOf(other)) return [];
    const { rules = '', name = '' } = other ?? one ?? {};
    return [
      {
        rules,
        rule: name,
        before: one?.state ?? 'absent',
        after: other?.state ?? 'absent',
        reason: (other?.reason ?? '').slice(0, TEXT_LENGTH),
        changes: (other?.planned ?? []).map(({ text, diff, refusal, isPrivate }) => ({
          text: text.slice(0, 400),
          diff: isPrivate ? '' : diff.slice(0, DIFF_LENGTH),
          refusal: refusal.slice(0, TEXT_LENGTH),
        })),
      },
    ];
  });
}

function textOf(rule: PlannedRule | undefined): string {
  return JSON.stringify([rule?.state, rule?.reason, rule?.differences, rule?.planned]);
}

async function planned(
  packs: readonly Pack[],
  { evaluator, nodes, waivers, ...deps }: RulePreviewDeps,
): Promise<ReadonlyMap<string, PlannedRule>> {
  const sources: readonly RuleSource[] = [
    { kind: 'compliance', compile: (file) => compileRules(file, evaluator.language) },
    {
      kind: 'generators',
      compile: (file, pack) => compileGenerator(file, pack, evaluator.language, nodes),
    },
  ];
  const found = new Map<string, PlannedRule>();
  for (const pack of packs) {
    for (const { kind, compile } of sources) {
      for (const file of pack.files[kind].filter(({ enabled }) => enabled)) {
        const loaded = { compiled: compile(file, pack), parameters: parameterScope(pack) };
        const all = { ...loaded, isLaunched: false, looked: new Set<string>() };
        const rules = await planRules(all, { ...deps, evaluator, waiverOf: waivers[kind] });
        for (const rule of rules) found.set(`${kind} ${rule.rules} ${rule.name}`, rule);
      }
    }
  }
  return found;
}

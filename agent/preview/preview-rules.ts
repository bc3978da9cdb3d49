import type { RuleSource } from '@/agent/compliance/compliance';
import { compileRules } from '@/agent/compliance/definitions/compiled-rules';
import { loadedRules } from '@/agent/compliance/definitions/loaded-rules';
import type { KnownNodes } from '@/agent/compliance/generators/cluster-values';
import { compileGenerator } from '@/agent/compliance/generators/compile-generator';
import { generatedFile } from '@/agent/compliance/generators/generated-file';
import type { OpenCompliance } from '@/agent/compliance/open-compliance';
import { describePlan } from '@/agent/compliance/planning/describe-plan';
import { fileOrder, reportedId } from '@/agent/compliance/planning/file-order';
import type { Evaluator } from '@/agent/monitoring/expression/evaluator';
import type { Pack } from '@/agent/packs/pack-tree';
import { clipped } from '@/common/base/text';
import type { PlannedChange, PlannedRule } from '@/common/compliance/compliance';
import type { PreviewedRule } from '@/common/packs/pack-preview';
import { RenderedTemplates } from './rendered-templates';

export interface RulePreviewDeps extends Pick<OpenCompliance, 'passes'> {
  readonly evaluator: Pick<Evaluator, 'language' | 'surroundings'>;
  readonly nodes: KnownNodes;
}

const DIFF_LENGTH = 8_000;
const TEXT_LENGTH = 1_000;

/** Rules and generated files whose status or planned changes would differ. */
export async function previewRules(
  before: readonly Pack[],
  after: readonly Pack[],
  touched: ReadonlySet<string | undefined>,
  deps: RulePreviewDeps,
): Promise<readonly PreviewedRule[]> {
  const templates = new RenderedTemplates();
  const was = await planned(before, touched, deps);
  const will = await planned(after, touched, deps, templates);
  return [...new Set([...will.keys(), ...was.keys()])].flatMap((key): PreviewedRule[] => {
    const [one, other] = [was.get(key), will.get(key)];
    if (textOf(one) === textOf(other)) return [];
    const { rules = '', name = '', title, type } = other ?? one ?? {};
    return [
      {
        rules,
        rule: name,
        ...(title && { title }),
        ...(type === generatedFile.name && { isGenerator: true }),
        ...allowance(other),
        before: one?.state ?? 'absent',
        after: other?.state ?? 'absent',
        reason: (other?.reason ?? '').slice(0, TEXT_LENGTH),
        changes: (other?.planned ?? []).map((change) => previewedChange(change, rules, templates)),
      },
    ];
  });
}

function allowance(rule: PlannedRule | undefined): Pick<PreviewedRule, 'allowCommand'> {
  const { allowCommand = '', refusal } = rule?.fix ?? {};
  // An audit-only rule has another reason.
  const isBlocked = rule?.planned.some((change) => change.refusal === refusal);
  return isBlocked && allowCommand !== '' && allowCommand.length <= DIFF_LENGTH
    ? { allowCommand }
    : {};
}

function previewedChange(
  { text, diff, refusal, isPrivate }: PlannedChange,
  rules: string,
  templates: RenderedTemplates,
): PreviewedRule['changes'][number] {
  const shown = isPrivate ? '' : diff.slice(0, DIFF_LENGTH);
  const rendered = templates.outputOf(rules, shown);
  return {
    text: text.slice(0, 400),
    diff: shown,
    ...(rendered !== undefined && { rendered: clipped(rendered, DIFF_LENGTH) }),
    refusal: refusal.slice(0, TEXT_LENGTH),
  };
}

function textOf(rule: PlannedRule | undefined): string {
  return JSON.stringify([rule?.state, rule?.mode, rule?.reason, rule?.differences, rule?.planned]);
}

async function planned(
  packs: readonly Pack[],
  touched: ReadonlySet<string | undefined>,
  { evaluator, nodes, passes }: RulePreviewDeps,
  templates = new RenderedTemplates(),
): Promise<ReadonlyMap<string, PlannedRule>> {
  const sources: readonly RuleSource[] = [
    { kind: 'compliance', compile: (file) => compileRules(file, evaluator.language) },
    {
      kind: 'generators',
      compile: (file, pack) =>
        templates.record(compileGenerator(file, pack, evaluator.language, nodes)),
    },
  ];
  const order = fileOrder(packs);
  const own = [...order.values()].filter(({ pack }) => touched.has(pack));
  const keys = new Set(own.flatMap(({ key, after }) => [key, ...after]));
  const files = sources.flatMap(({ kind, compile }) =>
    packs.flatMap((pack) =>
      pack.files[kind]
        .filter(({ name }) => keys.has(reportedId(kind, `${pack.name}.${name}`)))
        .map((file) => loadedRules(kind, compile(file, pack), pack, evaluator)),
    ),
  );
  const ids = new Map(files.map(({ key, compiled }) => [key, compiled.id]));
  const plan = await describePlan({ files, order }, files, { ...passes.deps, evaluator });
  return new Map(
    plan.map((rule) => [
      `${rule.rules} ${rule.name}`,
      { ...rule, rules: ids.get(rule.rules) ?? '' },
    ]),
  );
}

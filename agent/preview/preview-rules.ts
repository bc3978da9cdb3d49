import type { RuleSource } from '@/agent/compliance/compliance';
import { compileRules } from '@/agent/compliance/definitions/compiled-rules';
import { type LoadedRules, loadedRules } from '@/agent/compliance/definitions/loaded-rules';
import type { KnownNodes } from '@/agent/compliance/generators/cluster-values';
import { compileGenerator } from '@/agent/compliance/generators/compile-generator';
import { generatedFile } from '@/agent/compliance/generators/generated-file';
import type { OpenCompliance } from '@/agent/compliance/open-compliance';
import { probeIdentity } from '@/agent/compliance/planning/command-guards';
import { describePlan } from '@/agent/compliance/planning/describe-plan';
import { fileOrder, reportedId } from '@/agent/compliance/planning/file-order';
import type { PassDeps } from '@/agent/compliance/planning/pass-deps';
import { Plan, type PlanRequest } from '@/agent/compliance/planning/plan';
import { PreviewRestriction } from '@/agent/compliance/planning/preview-restriction';
import { enforcedRules } from '@/agent/compliance/planning/related-files';
import type { Step } from '@/agent/compliance/planning/step';
import { command, probeOf } from '@/agent/compliance/rule-types/command';
import type { Evaluator } from '@/agent/monitoring/expression/evaluator';
import type { Pack } from '@/agent/packs/pack-tree';
import { clipped } from '@/common/base/text';
import type { PlannedChange, PlannedRule } from '@/common/compliance/compliance';
import type { PreviewedRule } from '@/common/packs/pack-preview';
import { RenderedTemplates } from './rendered-templates';

export interface RulePreviewDeps extends Pick<OpenCompliance, 'passes'> {
  readonly evaluator: Pick<Evaluator, 'language' | 'surroundings'>;
  readonly nodes: KnownNodes;
  /** No result may depend on a private file or a secret. */
  readonly isRestricted?: boolean;
  /** Receives the inspected steps of the draft. */
  readonly onDrafted?: (steps: readonly Step[]) => void;
}

interface Planned extends PlannedRule {
  /** For a rule that could not be inspected: it differs if the rule does. */
  readonly mark: string | undefined;
}

const DIFF_LENGTH = 8_000;
const TEXT_LENGTH = 1_000;
const OVERRIDES_MAX = 500;

/** Rules and generated files whose status or planned changes would differ. */
export async function previewRules(
  before: readonly Pack[],
  after: readonly Pack[],
  touched: ReadonlySet<string | undefined>,
  deps: RulePreviewDeps,
): Promise<readonly PreviewedRule[]> {
  const templates = new RenderedTemplates();
  const [present, drafted] = [load(before, deps), load(after, deps, templates)];
  const hasRemoval = [...present.all, ...drafted.all].some(
    (file) => touched.has(file.pack.name) && mayRemoveAccess(file),
  );
  const passDeps = {
    ...deps.passes.deps,
    evaluator: deps.evaluator,
    deployedProbes: await probesOf(present, deps.passes.deps),
    restriction: deps.isRestricted ? new PreviewRestriction() : undefined,
  };
  const was = await planned(present, { touched, hasRemoval }, passDeps);
  const will = await planned(drafted, { touched, hasRemoval }, passDeps, deps.onDrafted);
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
        ...overrides(one, other),
        before: one?.state ?? 'absent',
        after: other?.state ?? 'absent',
        reason: (other?.reason ?? '').slice(0, TEXT_LENGTH),
        changes: (other?.planned ?? []).map((change) => previewedChange(change, rules, templates)),
      },
    ];
  });
}

function overrides(...plans: (PlannedRule | undefined)[]): Pick<PreviewedRule, 'overriddenBy'> {
  const all = new Set(plans.flatMap((rule) => rule?.overriddenBy ?? []));
  return all.size === 0 ? {} : { overriddenBy: [...all].slice(-OVERRIDES_MAX) };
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

function textOf(rule: Planned | undefined): string {
  return JSON.stringify([
    rule?.state,
    rule?.mode,
    rule?.reason,
    rule?.differences,
    rule?.planned,
    rule?.overriddenBy,
    rule?.mark,
  ]);
}

function load(
  packs: readonly Pack[],
  { evaluator, nodes }: RulePreviewDeps,
  templates = new RenderedTemplates(),
): Pick<PlanRequest, 'all' | 'order'> {
  const sources: readonly RuleSource[] = [
    { kind: 'compliance', compile: (file) => compileRules(file, evaluator.language) },
    {
      kind: 'generators',
      compile: (file, pack) =>
        templates.record(compileGenerator(file, pack, evaluator.language, nodes)),
    },
  ];
  const order = fileOrder(packs);
  const all = sources.flatMap(({ kind, compile }) =>
    packs.flatMap((pack) =>
      pack.files[kind]
        .filter(({ name }) => order.has(reportedId(kind, `${pack.name}.${name}`)))
        .map((file) => loadedRules(kind, compile(file, pack), pack, evaluator)),
    ),
  );
  return { all, order };
}

/** The identities of the probes that apply to this host. */
async function probesOf(
  { all, order }: Pick<PlanRequest, 'all' | 'order'>,
  deps: PassDeps,
): Promise<ReadonlySet<string>> {
  const files = all.filter(({ compiled }) => compiled.rules.some(({ type }) => type === command));
  await using plan = new Plan({ files, all, order }, deps);
  await plan.resolve();
  const steps = plan.steps.filter(({ rule }) => rule.type === command);
  return new Set(
    steps.flatMap((step) =>
      (step.resolved?.items ?? [])
        .flatMap((item) => probeOf(item) ?? [])
        .map((probe) => probeIdentity(step, probe)),
    ),
  );
}

/** A removal of access also affects the rules of other packs. */
async function planned(
  { all, order }: Pick<PlanRequest, 'all' | 'order'>,
  { touched, hasRemoval }: { touched: ReadonlySet<string | undefined>; hasRemoval: boolean },
  deps: PassDeps,
  onSteps?: (steps: readonly Step[]) => void,
): Promise<ReadonlyMap<string, Planned>> {
  const own = [...order.values()].filter(({ pack }) => touched.has(pack));
  const keys = new Set(own.flatMap(({ key, after }) => [key, ...after]));
  const files = all.filter((file) => keys.has(file.key) || (hasRemoval && mayRestoreAccess(file)));
  const ids = new Map(files.map(({ key, compiled }) => [key, compiled.id]));
  const machine = { ...deps.machine, undeployed: 'preview' } as const;
  let marks: (string | undefined)[] = [];
  const plan = await describePlan({ files, all, order }, files, { ...deps, machine }, (steps) => {
    marks = steps.map((step) => (deps.restriction?.hasRefused(step) ? markOf(step) : undefined));
    onSteps?.(steps);
  });
  return new Map(
    plan.map((rule, at) => [
      `${rule.rules} ${rule.name}`,
      { ...rule, rules: ids.get(rule.rules) ?? '', mark: marks[at] },
    ]),
  );
}

/** A rule with a secret has no resolved values, so the other parameters of its pack stand for them. */
function markOf({ rule, isEnforced, resolved, file }: Step): string {
  const values =
    resolved ??
    file.pack.parameters.map(({ name, value, definition }) => [name, definition.secret || [value]]);
  return JSON.stringify([rule.version, isEnforced, values]);
}

function mayRemoveAccess(file: LoadedRules): boolean {
  return enforcedRules(file).some(({ type, environments }) =>
    environments.some(
      ({ wanted }) => type.removes && (wanted === undefined || type.removes(wanted)),
    ),
  );
}

function mayRestoreAccess(file: LoadedRules): boolean {
  return enforcedRules(file).some(({ type }) => type.withoutAccess !== undefined);
}

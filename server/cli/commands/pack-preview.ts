import { AppError } from '@/common/base/errors';
import { formatPlural } from '@/common/base/format';
import { unifiedDiff } from '@/common/base/unified-diff';
import { stateLabel } from '@/common/compliance/compliance';
import { type FleetPreview, isNoChange, type PackPreview } from '@/common/packs/pack-preview';
import { detectorOutcome } from '@/common/packs/preview-findings';
import type { ApiClient } from '@/server/api/console/console-client';
import type { LocationOptions } from '../cli-locations';
import type { CliTools, JsonOption } from '../define-command';
import { deletedRuleLines } from './deleted-rule-lines';
import { fileLines, type PushPlan, planPush, replaceRefusal } from './pack-folder';

interface Options extends LocationOptions, JsonOption {
  readonly scope: string;
  readonly skipValidation: boolean;
  readonly diff: boolean;
  readonly strict: boolean;
}

const NO_CHANGES: FleetPreview = {
  answers: [],
  silent: [],
  faults: [],
  storedFaults: [],
  warnings: [],
};

/** `packs preview`: what a push would change, node by node; nothing is applied. */
export async function previewFolder(
  { client, out }: CliTools,
  folder: string,
  options: Options,
): Promise<void> {
  const { api } = client(options);
  const { scope, json, skipValidation, diff, strict } = options;
  const plan = await planPush({ api, ...(!json && { out }) }, folder, scope, diff || strict);
  const preview = plan.isDeployed
    ? NO_CHANGES
    : await api.packs.preview.mutate({ ...plan.draft, skipValidation });
  const refusal = replaceRefusal(plan);
  // The secrets of an invalid file cannot be found.
  const patch = diff && preview.faults.length === 0 ? await diffText(api, plan) : undefined;
  if (json)
    out.json({ ...preview, files: plan.files, needsReplace: refusal !== undefined, diff: patch });
  else for (const line of previewLines(plan, preview, patch, strict)) out.line(line);
  const faults = [...preview.faults, ...(strict ? strictFaults(preview, refusal) : [])];
  if (faults.length > 0)
    throw new AppError('INVALID', ['A push would be rejected:', ...faults].join('\n'));
}

async function diffText(api: ApiClient['api'], { draft, present }: PushPlan): Promise<string> {
  const { scope, base, changes } = draft;
  const masked = changes.length === 0 ? [] : await api.packs.mask.mutate({ scope, base, changes });
  return masked
    .flatMap(({ path, text }) => unifiedDiff(path, present.get(path) ?? '', text ?? '') || [])
    .join('\n');
}

function strictFaults({ answers }: FleetPreview, refusal: string | undefined): string[] {
  const onNodes = new Set(answers.flatMap(({ preview }) => preview.faults));
  return [...onNodes, ...(refusal === undefined ? [] : [refusal])];
}

function previewLines(
  plan: PushPlan,
  preview: FleetPreview,
  patch: string | undefined,
  isStrict: boolean,
): string[] {
  const { isDeployed, draft, files } = plan;
  // With --strict, it is part of the error.
  const refusal = isStrict ? undefined : replaceRefusal(plan);
  if (isDeployed) return [`No changes. Revision ${draft.base} of ${draft.scope} is deployed.`];
  return [
    ...fileLines(files),
    ...(patch ? ['', ...patch.split(/\r?\n/), ''] : []),
    ...linesOf(preview),
    ...deletedRuleLines(preview.deletedRules),
    ...preview.warnings.map((warning) => `Warning: ${warning}`),
    ...preview.storedFaults.map((fault) => `Warning: already deployed: ${fault}`),
    ...(refusal === undefined ? [] : [`A push without --replace would be refused. ${refusal}`]),
  ];
}

function linesOf({ answers, silent }: FleetPreview): string[] {
  return [
    ...answers.flatMap(({ nodes, preview }) => {
      const names = nodes.map(({ name }) => name).join(', ');
      return [`${formatPlural(nodes.length, 'node')} (${names}):`, ...changesOf(preview)];
    }),
    ...silent.map(({ name, reason }) => `${name}: unknown. ${reason}`),
  ];
}

function changesOf(preview: PackPreview): string[] {
  if (isNoChange(preview)) return ['  no changes'];
  const { faults, detectors = [], checks, rules, unknown } = preview;
  return [
    ...faults.map((fault) => `  would be rejected: ${fault}`),
    ...detectors.map((each) => {
      const { summary, detail } = detectorOutcome(each);
      return `  detector ${each.detector}: ${summary}${detail && ` (${detail})`}`;
    }),
    ...checks.map(({ check, before, after, output }) =>
      `  check ${check}: ${before} → ${after} ${output}`.trimEnd(),
    ),
    ...rules.flatMap(({ rules: file, rule, before, after, reason, changes, allowCommand }) => [
      `  rule ${file}, ${rule}: ${stateLabel(before)} → ${stateLabel(after)} ${reason}`.trimEnd(),
      ...changes.flatMap(({ text, diff, refusal }) => [
        `    ${text}${refusal === '' ? '' : ` (blocked: ${refusal})`}`,
        ...(diff === '' ? [] : diff.split('\n').map((line) => `      ${line}`)),
      ]),
      ...(allowCommand ? [`    to allow it on the host: ${allowCommand}`] : []),
    ]),
    ...unknown.map((what) => `  unknown: ${what}`),
  ];
}

import { AppError } from '@/common/base/errors';
import { formatPlural } from '@/common/base/format';
import { stateLabel } from '@/common/compliance/compliance';
import { type FleetPreview, isNoChange, type PackPreview } from '@/common/packs/pack-preview';
import { detectorOutcome } from '@/common/packs/preview-findings';
import type { LocationOptions } from '../cli-locations';
import type { CliTools, JsonOption } from '../define-command';
import { fileLines, planPush, replaceRefusal } from './pack-folder';

interface Options extends LocationOptions, JsonOption {
  readonly scope: string;
  readonly skipValidation: boolean;
}

/** `packs preview`: what a push would change, node by node; nothing is applied. */
export async function previewFolder(
  { client, out }: CliTools,
  folder: string,
  options: Options,
): Promise<void> {
  const { api } = client(options);
  const { scope, json, skipValidation } = options;
  const plan = await planPush({ api, ...(!json && { out }) }, folder, scope);
  const preview = await api.packs.preview.mutate({ ...plan.draft, skipValidation });
  const refusal = replaceRefusal(plan);
  if (json) out.json({ ...preview, files: plan.files, needsReplace: refusal !== undefined });
  else {
    const lines = [
      ...fileLines(plan.files),
      ...linesOf(preview),
      ...preview.warnings.map((warning) => `Warning: ${warning}`),
      ...preview.storedFaults.map((fault) => `Warning: already deployed: ${fault}`),
      ...(refusal === undefined ? [] : [`A push without --replace would be refused. ${refusal}`]),
    ];
    for (const line of lines) out.line(line);
  }
  if (preview.faults.length > 0)
    throw new AppError('INVALID', ['A push would be rejected:', ...preview.faults].join('\n'));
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

import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import { lineDifference } from '@/common/base/line-difference';
import type { ParameterValue } from '@/common/base/parameter';
import type { ValuesOf } from '@/common/node/cli/command';
import type { PackEdit } from '@/common/packs/edits/pack-edit';
import type { PackEditDraft } from '@/common/packs/pack-revision';
import { type CliTools, defineCommand } from '../define-command';
import { flag, parameterScopeOption, SERVER_OPTIONS, text } from '../options';
import { awaitDeployment, shouldWait, WAIT_OPTIONS } from './await-deployment';
import { afterOtherRollouts } from './await-other-rollout';
import { printPackWarnings } from './pack-secrets';
import { PLAN_OPTIONS, planOf } from './rollout';

type Options = ValuesOf<typeof OPTIONS>;

const READ_OPTIONS = { ...SERVER_OPTIONS, scope: parameterScopeOption };

const OPTIONS = {
  ...SERVER_OPTIONS,
  scope: text('scope', 'Scope: global, or a zone such as zone:lyon. Required.'),
  reason: text('text', 'Reason, recorded in the history. Required without --dry-run.').optional(),
  dryRun: flag('Preview changes without deploying.'),
  ...PLAN_OPTIONS,
  ...WAIT_OPTIONS,
};

const SET_OPTIONS = {
  ...OPTIONS,
  scope: parameterScopeOption,
  reason: text(
    'text',
    'Reason, recorded in the history. Default: "Set parameters of PACK".',
  ).optional(),
};

const packArgument = z.string().describe('Pack name.');

export const EDIT_COMMANDS = [
  defineCommand({
    path: 'packs overload',
    summary: 'Override a file of a built-in pack.',
    options: OPTIONS,
    arguments: { pack: packArgument, file: z.string().optional().describe('File in the pack.') },
    async run({ options, arguments: { pack, file }, ...tools }) {
      await editPack(
        tools,
        { does: 'overload', pack, ...(file !== undefined && { file }) },
        options,
      );
    },
  }),
  defineCommand({
    path: 'packs set',
    summary: 'Set pack parameters, such as port=6380.',
    options: SET_OPTIONS,
    arguments: {
      pack: packArgument,
      values: z.array(z.string()).describe('Parameters as name=value.'),
    },
    run: (given) => editPack(given, { does: 'set', ...given.arguments }, given.options),
  }),
  defineCommand({
    path: 'packs copy',
    summary: "Copy a pack's definitions to a new pack.",
    options: OPTIONS,
    arguments: { pack: packArgument, name: z.string().describe('Name of the new pack.') },
    run: (given) => editPack(given, { does: 'copy', ...given.arguments }, given.options),
  }),
  defineCommand({
    path: 'packs promote',
    summary: "Promote a zone's pack to the global scope.",
    options: { ...OPTIONS, from: text('scope', 'Source zone, such as zone:lyon.') },
    arguments: { pack: packArgument },
    async run({ options, arguments: { pack }, ...tools }) {
      await editPack(tools, { does: 'promote', pack, from: options.from }, options);
    },
  }),
  defineCommand({
    path: 'packs delete',
    summary: "Delete the server's overrides of a pack.",
    options: OPTIONS,
    arguments: { pack: packArgument },
    run: (given) => editPack(given, { does: 'delete', ...given.arguments }, given.options),
  }),
  defineCommand({
    path: 'packs parameters set',
    summary: 'Set a parameter. Omit the value to inherit it.',
    options: SET_OPTIONS,
    arguments: {
      pack: packArgument,
      name: z.string().describe('Parameter name.'),
      value: z.string().optional().describe('New value.'),
    },
    async run({ options, arguments: { pack, name, value }, ...tools }) {
      const change =
        value === undefined ? { values: [], without: [name] } : { values: [`${name}=${value}`] };
      await editPack(tools, { does: 'set', pack, ...change }, options);
    },
  }),
  defineCommand({
    path: 'packs parameters get',
    summary: 'Show configured and inherited values.',
    options: READ_OPTIONS,
    arguments: { pack: packArgument },
    run: (given) => listParameters(given, given.arguments.pack, given.options),
  }),
  defineCommand({
    path: 'packs update',
    summary: 'Merge built-in pack updates into the overrides.',
    options: OPTIONS,
    arguments: { pack: packArgument },
    run: (given) => editPack(given, { does: 'update', ...given.arguments }, given.options),
  }),
];

async function listParameters(
  { client, out }: CliTools,
  pack: string,
  options: ValuesOf<typeof READ_OPTIONS>,
): Promise<void> {
  const fields = await client(options).api.packs.parameters.query({ scope: options.scope, pack });
  if (options.json) return out.json(fields);
  const shown = (value: ParameterValue | null) => (value === null ? '' : JSON.stringify(value));
  out.table(
    ['parameter', 'set here', 'inherited', 'description'],
    fields.map(({ name, isSecret, isSet, own, inherited, help }) => {
      return [name, isSecret && isSet ? 'secret' : shown(own), shown(inherited), help];
    }),
  );
}

async function editPack(tools: CliTools, edit: PackEdit, options: Options): Promise<void> {
  const { client, out } = tools;
  const { reason = defaultReason(edit), json, dryRun = false } = options;
  if (!dryRun && reason === undefined) {
    throw new AppError('INVALID', 'Specify --reason, or preview with --dry-run.');
  }
  const draft = await client(options).api.packs.edit.mutate({ scope: options.scope, edit });
  if (json !== true) for (const line of linesOf(draft, dryRun)) out.line(line);
  else if (dryRun) out.json(draft);
  if (dryRun || reason === undefined) return;
  // The values of groups and nodes are deployed in the global scope.
  await deploy(tools, draft, { ...options, reason, scope: draft.scope });
}

function defaultReason({ does, pack }: PackEdit): string | undefined {
  return does === 'set' ? `Set parameters of ${pack}` : undefined;
}

async function deploy(tools: CliTools, draft: PackEditDraft, options: Options): Promise<void> {
  const { scope, json } = options;
  const revision = draft.changes.length === 0 ? draft.base : await push(tools, draft, options);
  if (revision === draft.base && !shouldWait(options)) {
    if (json) tools.out.json({ scope, revision });
    return;
  }
  if (!json) tools.out.line(`Revision ${revision} of ${scope}. Status: opsbro packs nodes`);
  await printPackWarnings(tools, options);
  await awaitDeployment(tools, options, { scope, revision });
}

/**
 * @returns the new revision
 * @throws {AppError} CONFLICT if conflicts need manual resolution
 */
async function push(
  tools: CliTools,
  { scope, base, changes, follows, conflicts }: PackEditDraft,
  options: Options,
): Promise<number> {
  if (conflicts.length > 0) {
    throw new AppError(
      'CONFLICT',
      `Merge conflict in ${conflicts.join(', ')}. Resolve it on the pack page, or edit and push the files. Nothing was deployed.`,
    );
  }
  const { revision, warnings = [] } = await afterOtherRollouts(tools, options, () =>
    tools.client(options).api.packs.push.mutate({
      scope,
      base,
      changes: [...changes],
      follows: [...follows],
      reason: options.reason ?? '',
      rollout: planOf(options),
    }),
  );
  if (!options.json) for (const warning of warnings) tools.out.line(`Warning: ${warning}`);
  return revision;
}

const SIGNS = { same: ' ', added: '+', removed: '-' } as const;

function linesOf({ changes, before, notes }: PackEditDraft, isWhole: boolean): string[] {
  const files = changes.flatMap(({ path, text }) => {
    const was = before[path] ?? '';
    const verb = text === null ? 'remove' : was === '' ? 'add' : 'change';
    const lines = isWhole && text !== null ? lineDifference(was, text) : [];
    return [`${verb} ${path}`, ...lines.map((line) => `  ${SIGNS[line.is]} ${line.text}`)];
  });
  return [...files, ...notes, ...(changes.length === 0 ? ['No changes.'] : [])];
}

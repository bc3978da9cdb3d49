import type { Command } from 'commander';
import { AppError } from '@/common/base/errors';
import { lineDifference } from '@/common/base/line-difference';
import type { ParameterValue } from '@/common/base/parameter';
import type { PackEdit } from '@/common/packs/edits/pack-edit';
import type { PackEditDraft } from '@/common/packs/pack-revision';
import type { LocationOptions } from '../cli-locations';
import { type CliTools, commandOf, type JsonOption, topicOf } from '../cli-tools';
import { type PlanOptions, planOf, withPlan } from './rollout';

interface Options extends LocationOptions, JsonOption, PlanOptions {
  readonly scope: string;
  readonly reason?: string;
  readonly dryRun?: boolean;
}

/** `packs overload|set|copy|promote|delete|update … --scope <scope>`: edits packs on the server. */
export function addEditCommands(packs: Command, tools: CliTools): void {
  const scoped = (topic: Command, path: string, summary: string) =>
    commandOf(topic, path, summary).requiredOption(
      '--scope <scope>',
      'Scope: global, or a zone such as zone:lyon.',
    );
  const command = (path: string, summary: string, topic = packs) =>
    withPlan(
      scoped(topic, path, summary)
        .option('--reason <text>', 'Reason, recorded in the history.')
        .option('--dry-run', 'Preview changes without deploying.'),
    );
  const run = (edit: PackEdit, options: Options) => editPack(tools, edit, options);
  command('overload <pack> [file]', 'Override a file of a built-in pack.').action(
    (pack: string, file: string | undefined, options: Options) =>
      run({ does: 'overload', pack, ...(file !== undefined && { file }) }, options),
  );
  command('set <pack> <value...>', 'Set pack parameters, such as port=6380.').action(
    (pack: string, values: string[], options: Options) =>
      run({ does: 'set', pack, values }, options),
  );
  command('copy <pack> <name>', "Copy a pack's definitions to a new pack.").action(
    (pack: string, name: string, options: Options) => run({ does: 'copy', pack, name }, options),
  );
  command('promote <pack>', "Promote a zone's pack to the global scope.")
    .requiredOption('--from <scope>', 'Source zone, such as zone:lyon.')
    .action((pack: string, options: Options & { readonly from: string }) =>
      run({ does: 'promote', pack, from: options.from }, options),
    );
  command('delete <pack>', "Delete the server's overrides of a pack.").action(
    (pack: string, options: Options) => run({ does: 'delete', pack }, options),
  );
  const parameters = topicOf(packs, 'parameters', 'Manage global and zone pack parameters.');
  command(
    'set <pack> <name> [value]',
    'Set a parameter. Omit the value to inherit it.',
    parameters,
  ).action((pack: string, name: string, value: string | undefined, options: Options) =>
    run(
      value === undefined
        ? { does: 'set', pack, values: [], without: [name] }
        : { does: 'set', pack, values: [`${name}=${value}`] },
      options,
    ),
  );
  scoped(parameters, 'get <pack>', 'Show configured and inherited values.').action(
    (pack: string, options: Options) => listParameters(tools, pack, options),
  );
  command('update <pack>', 'Merge built-in pack updates into the overrides.').action(
    (pack: string, options: Options) => run({ does: 'update', pack }, options),
  );
}

async function listParameters(
  { client, out }: CliTools,
  pack: string,
  options: Options,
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
  const { scope, reason, json, dryRun = false } = options;
  if (!dryRun && reason === undefined) {
    throw new AppError('INVALID', 'Specify --reason, or preview with --dry-run.');
  }
  const draft = await client(options).api.packs.edit.mutate({ scope, edit });
  if (json !== true) for (const line of linesOf(draft, dryRun)) out.line(line);
  else if (dryRun) out.json(draft);
  if (dryRun || reason === undefined) return;
  const revision = draft.changes.length === 0 ? draft.base : await push(tools, draft, options);
  if (json) out.json({ scope, revision });
  else if (revision !== draft.base) {
    out.line(`Revision ${revision} of ${scope}. Status: opsbro packs nodes`);
  }
}

/**
 * @returns the new revision
 * @throws {AppError} CONFLICT if conflicts need manual resolution
 */
async function push(
  { client }: CliTools,
  { scope, base, changes, follows, conflicts }: PackEditDraft,
  options: Options,
): Promise<number> {
  if (conflicts.length > 0) {
    throw new AppError(
      'CONFLICT',
      `Merge conflict in ${conflicts.join(', ')}. Resolve it on the pack page, or edit and push the files. Nothing was deployed.`,
    );
  }
  const { revision } = await client(options).api.packs.push.mutate({
    ...{ scope, base, changes: [...changes], follows: [...follows] },
    ...{ reason: options.reason ?? '', rollout: planOf(options) },
  });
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

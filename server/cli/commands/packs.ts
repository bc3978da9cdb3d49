import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { Command } from 'commander';
import { AppError } from '@/common/base/errors';
import type { LocationOptions } from '../cli-locations';
import { type CliTools, commandOf, type JsonOption, topicOf } from '../cli-tools';
import { revisionArgument } from '../revision-argument';
import { addEditCommands } from './edit-pack';
import { draftOf, editedSince } from './pack-folder';
import { addPolicyCommands } from './pack-policy';
import { previewFolder } from './pack-preview';
import { addRecordCommand } from './record-pack';
import { addRolloutCommands, type PlanOptions, planOf, withPlan } from './rollout';

interface Options extends LocationOptions, JsonOption {
  readonly scope: string;
}

interface ReasonOptions extends Options, PlanOptions {
  readonly reason: string;
}

interface PushOptions extends ReasonOptions {
  readonly replace?: boolean;
}

/** `packs …`: global and zone deployments. */
export function addPackCommands(program: Command, tools: CliTools): void {
  const packs = topicOf(program, 'packs', 'Deploy packs to nodes.');
  const command = (path: string, summary: string) =>
    commandOf(packs, path, summary).option(
      '--scope <scope>',
      'Scope: global, or a zone such as zone:lyon.',
      'global',
    );
  const change = (path: string, summary: string) =>
    command(path, summary).requiredOption('--reason <text>', 'Reason, recorded in the history.');
  withPlan(
    change('push <folder>', 'Deploy a folder of packs, replacing the current set.').option(
      '--replace',
      'Overwrite edits made on the server.',
    ),
  ).action((folder: string, options: PushOptions) => push(tools, folder, options));
  command('preview <folder>', 'Preview the effect of a push on every node.').action(
    (folder: string, options: Options) => previewFolder(tools, folder, options),
  );
  command('pull <folder>', 'Download the deployed packs to a folder.').action(
    (folder: string, options: Options) => pull(tools, folder, options),
  );
  command('history', 'Show the revision history.').action((options: Options) =>
    history(tools, options),
  );
  command('nodes', 'Show active and rejected revisions by node.').action((options: Options) =>
    nodes(tools, options),
  );
  withPlan(change('rollback', 'Roll back to an earlier revision.'))
    .argument('<revision>', 'Revision number. 0 removes all deployed packs.', revisionArgument)
    .action((revision: number, options: ReasonOptions) => rollback(tools, revision, options));
  addEditCommands(packs, tools);
  addRecordCommand(packs, tools);
  addPolicyCommands(packs, tools);
  addRolloutCommands(packs, tools);
}

async function push(tools: CliTools, folder: string, options: PushOptions): Promise<void> {
  const { api } = tools.client(options);
  const { scope, reason, replace = false } = options;
  const rollout = planOf(options);
  const draft = await draftOf({ api, ...(!options.json && { out: tools.out }) }, folder, scope);
  const edited = replace ? [] : await editedSince(api, draft);
  if (edited.length > 0) {
    const message = `Edited on the server since the last push of a folder: ${edited.join(', ')}. Download the edits with "opsbro packs pull", or overwrite them with --replace.`;
    throw new AppError('CONFLICT', message);
  }
  const source = sourceOf(folder);
  const pushed = await api.packs.push.mutate({ ...draft, reason, source, rollout });
  printRevision(tools, options, pushed, `${draft.changes.length} changed`);
}

async function rollback(tools: CliTools, revision: number, options: ReasonOptions): Promise<void> {
  const { api } = tools.client(options);
  const { scope, reason } = options;
  const rollout = planOf(options);
  const [newest] = await api.packs.history.query({ scope });
  const base = newest?.number ?? 0;
  const pushed = await api.packs.restore.mutate({ scope, base, revision, reason, rollout });
  printRevision(tools, options, pushed, `restored from ${revision}`);
}

function printRevision(
  { out }: CliTools,
  { json, scope, ...plan }: ReasonOptions,
  { revision }: { readonly revision: number },
  what: string,
): void {
  if (json) out.json({ scope, revision });
  else {
    const next =
      planOf(plan) === undefined
        ? 'Status: opsbro packs nodes'
        : 'Progress: opsbro packs rollout status';
    out.line(`Revision ${revision} of ${scope}, ${what}. ${next}`);
  }
}

async function pull(tools: CliTools, folder: string, options: Options): Promise<void> {
  const { scope, json } = options;
  const { revision, files } = await tools.client(options).api.packs.files.query({ scope });
  for (const { path, text } of files) {
    const target = join(folder, path);
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, text, { mode: 0o600 });
  }
  if (json) return tools.out.json({ scope, revision, files: files.length });
  tools.out.line(`Downloaded ${files.length} files of revision ${revision} to ${folder}.`);
}

async function history(tools: CliTools, options: Options): Promise<void> {
  const { scope, json } = options;
  const rows = await tools.client(options).api.packs.history.query({ scope });
  if (json) return tools.out.json(rows);
  tools.out.table(
    ['revision', 'time', 'author', 'reason', 'files'],
    rows.map(({ number, createdMs, author, reason, changed }) => [
      ...[String(number), new Date(createdMs).toISOString(), author, reason],
      changed.map(({ path, change }) => `${change} ${path}`).join(', '),
    ]),
  );
}

async function nodes(tools: CliTools, options: Options): Promise<void> {
  const { scope, json } = options;
  const rows = await tools.client(options).api.packs.nodes.query({ scope });
  if (json) return tools.out.json(rows);
  tools.out.table(
    ['node', 'active', 'rejected', 'reason'],
    rows.map(({ name, revision, refused, reason }) => [
      ...[name, revision === 0 ? 'none' : String(revision)],
      ...[refused === 0 ? '' : String(refused), reason],
    ]),
  );
}

/**
 * A directory's label in the revision history. In a git repository it is `a1b2c3d4e5f6 of
 * our-packs`, with a note on uncommitted changes; otherwise the directory name.
 */
function sourceOf(folder: string): string {
  const top = git(folder, 'rev-parse', '--show-toplevel');
  const commit = git(folder, 'rev-parse', '--short=12', 'HEAD');
  if (top === undefined || commit === undefined) return basename(resolve(folder)) || folder;
  const isCommitted = git(folder, 'status', '--porcelain', '--', '.') === '';
  return `${commit} of ${basename(top)}${isCommitted ? '' : ', with changes'}`;
}

/** @returns undefined without git or outside a repository */
function git(folder: string, ...words: readonly string[]): string | undefined {
  try {
    const output = execFileSync('git', ['-C', folder, ...words], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    return output.trim();
  } catch {
    return undefined;
  }
}

import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import type { ValuesOf } from '@/common/node/cli/command';
import { type CliTools, defineCommand } from '../define-command';
import { flag, reasonOption, revisionArgument, SCOPED_OPTIONS } from '../options';
import { awaitDeployment } from './await-deployment';
import { draftOf, editedSince } from './pack-folder';
import { previewFolder } from './pack-preview';
import { printPackWarnings } from './pack-secrets';
import { PLAN_OPTIONS, planOf } from './rollout';

type Options = ValuesOf<typeof SCOPED_OPTIONS>;

type ReasonOptions = ValuesOf<typeof CHANGE_OPTIONS>;

type PushOptions = ValuesOf<typeof PUSH_OPTIONS>;

const CHANGE_OPTIONS = { ...SCOPED_OPTIONS, reason: reasonOption, ...PLAN_OPTIONS };
const PUSH_OPTIONS = { ...CHANGE_OPTIONS, replace: flag('Overwrite edits made on the server.') };

export const PACK_COMMANDS = [
  defineCommand({
    path: 'packs push',
    summary:
      'Deploy a folder of packs, replacing the current set. Exits 1 if a node cannot apply it.',
    options: PUSH_OPTIONS,
    arguments: { folder: z.string().describe('Folder of packs.') },
    run: (given) => push(given, given.arguments.folder, given.options),
  }),
  defineCommand({
    path: 'packs preview',
    summary: 'Preview the effect of a push on every node.',
    options: SCOPED_OPTIONS,
    arguments: { folder: z.string().describe('Folder of packs.') },
    run: (given) => previewFolder(given, given.arguments.folder, given.options),
  }),
  defineCommand({
    path: 'packs pull',
    summary: 'Download the deployed packs to a folder.',
    options: SCOPED_OPTIONS,
    arguments: { folder: z.string().describe('Folder of packs.') },
    run: (given) => pull(given, given.arguments.folder, given.options),
  }),
  defineCommand({
    path: 'packs history',
    summary: 'Show the revision history.',
    options: SCOPED_OPTIONS,
    arguments: {},
    run: (given) => history(given, given.options),
  }),
  defineCommand({
    path: 'packs nodes',
    summary: 'Show active and rejected revisions by node.',
    options: SCOPED_OPTIONS,
    arguments: {},
    run: (given) => nodes(given, given.options),
  }),
  defineCommand({
    path: 'packs rollback',
    summary: 'Roll back to an earlier revision.',
    options: CHANGE_OPTIONS,
    arguments: {
      revision: revisionArgument.describe('Revision number. 0 removes all deployed packs.'),
    },
    run: (given) => rollback(given, given.arguments.revision, given.options),
  }),
];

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
  const removed = draft.changes.filter(({ text }) => text === null).map(({ path }) => path);
  if (removed.length > 0 && !options.json) {
    const undo = `To restore them, run "opsbro packs rollback ${draft.base}"`;
    tools.out.line(`Removed, because ${folder} lacks them: ${removed.join(', ')}. ${undo}.`);
  }
  await printPackWarnings(tools, options);
  await awaitDeployment(tools, options);
}

async function rollback(tools: CliTools, revision: number, options: ReasonOptions): Promise<void> {
  const { api } = tools.client(options);
  const { scope, reason } = options;
  const rollout = planOf(options);
  const [newest] = await api.packs.history.query({ scope });
  const base = newest?.number ?? 0;
  const pushed = await api.packs.restore.mutate({ scope, base, revision, reason, rollout });
  printRevision(tools, options, pushed, `restored from ${revision}`);
  await awaitDeployment(tools, options);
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
  mkdirSync(folder, { recursive: true });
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
    ['node', 'status', 'active', 'rejected', 'reason'],
    rows.map(({ name, status, revision, refused, problem }) => [
      ...[name, status, revision === 0 ? 'none' : String(revision)],
      ...[refused === 0 ? '' : String(refused), problem],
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

import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import type { ValuesOf } from '@/common/node/cli/command';
import { keepReplaced } from '@/common/node/keep-replaced';
import type { PackDraft, PushedRevision, TextDifference } from '@/common/packs/pack-revision';
import { type CliTools, defineCommand } from '../define-command';
import { flag, reasonOption, repeated, revisionArgument, SCOPED_OPTIONS } from '../options';
import { readSecretFiles } from '../pack-secret-input';
import { awaitDeployment, shouldWait, WAIT_OPTIONS } from './await-deployment';
import { afterOtherRollouts } from './await-other-rollout';
import { deletedRuleLines } from './deleted-rule-lines';
import { fileLines, type PlannedFile, planPush, replaceRefusal, scopeFlag } from './pack-folder';
import { previewFolder } from './pack-preview';
import { printPackWarnings } from './pack-secrets';
import { recordPull } from './pull-record';
import { PLAN_OPTIONS, planOf } from './rollout';

type Options = ValuesOf<typeof SCOPED_OPTIONS>;

type RollbackOptions = ValuesOf<typeof ROLLBACK_OPTIONS>;

type PushOptions = ValuesOf<typeof PUSH_OPTIONS>;

const CHANGE_OPTIONS = {
  ...SCOPED_OPTIONS,
  reason: reasonOption,
  ...PLAN_OPTIONS,
  ...WAIT_OPTIONS,
};
const skipValidation = flag(
  'Check only the syntax, for collectors and functions that the server cannot know.',
);
const PUSH_OPTIONS = {
  ...CHANGE_OPTIONS,
  replace: flag('Remove or overwrite edits made on the server.'),
  secretFile: repeated(
    'pack.name=file',
    'Secret to deploy with the packs, unless it is already stored. The file - is standard input.',
  ).default([]),
  skipValidation,
};
const ROLLBACK_OPTIONS = {
  ...CHANGE_OPTIONS,
  reason: reasonOption.optional(),
  dryRun: flag('List the changes without deploying. Needs no reason.'),
};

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
    summary:
      'List the files that a push changes, and its effect on every node. Exits 1 if they are invalid.',
    options: {
      ...SCOPED_OPTIONS,
      skipValidation,
      diff: flag('Show a unified diff, without secret parameters. An unchanged folder exits 0.'),
      strict: flag(
        'Also exit 1 if a node would reject it, or a push needs --replace. An unchanged folder exits 0.',
      ),
    },
    arguments: { folder: z.string().describe('Folder of packs.') },
    run: (given) => previewFolder(given, given.arguments.folder, given.options),
  }),
  defineCommand({
    path: 'packs pull',
    summary:
      'Download the deployed packs to a folder. Overwritten files are kept in its .replaced folder.',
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
    summary: 'Show active and rejected revisions, convergence and service health, by node.',
    options: SCOPED_OPTIONS,
    arguments: {},
    run: (given) => nodes(given, given.options),
  }),
  defineCommand({
    path: 'packs rollback',
    summary: 'Roll back to an earlier revision.',
    options: ROLLBACK_OPTIONS,
    arguments: {
      revision: revisionArgument.describe('Revision number. 0 removes all deployed packs.'),
    },
    run: (given) => rollback(given, given.arguments.revision, given.options),
  }),
];

async function push(tools: CliTools, folder: string, options: PushOptions): Promise<void> {
  const { api } = tools.client(options);
  const { scope, reason, replace, skipValidation } = options;
  const rollout = planOf(options);
  const { secrets, notes } = await readSecretFiles(options.secretFile, scope);
  const hasSecrets = secrets.length > 0;
  const plan = await planPush(
    { api, ...(!options.json && { out: tools.out }) },
    folder,
    scope,
    shouldWait(options) || hasSecrets,
  );
  const refusal = replace ? undefined : replaceRefusal(plan);
  if (refusal !== undefined) throw new AppError('CONFLICT', refusal);
  const { draft, files } = plan;
  const { base } = draft;
  if (plan.isDeployed && !hasSecrets) return awaitUnchanged(tools, options, base);
  // A token that cannot follow the deployment must not start it.
  if (tools.remoteUrl && shouldWait(options)) await api.rollouts.list.query({ scope });
  const source = sourceOf(folder);
  const printed = options.json ? [] : await warnOfOldAgents(tools, options, draft);
  const staged = hasSecrets && { stagedSecrets: secrets, skipUnchangedSecrets: true };
  const pushed = await afterOtherRollouts(tools, options, () =>
    api.packs.push.mutate({ ...draft, reason, source, rollout, skipValidation, ...staged }),
  );
  if (pushed.isUnchanged) return awaitUnchanged(tools, options, pushed.revision);
  const warnings = (pushed.warnings ?? []).filter((warning) => !printed.includes(warning));
  await followPush(tools, options, { ...pushed, base, files }, [...warnings, ...notes]);
}

/** Prints what a push has changed, then waits for the nodes. */
async function followPush(
  tools: CliTools,
  options: PushOptions,
  pushed: Deployed,
  warnings: readonly string[],
): Promise<void> {
  const { base, revision } = pushed;
  const hasSecrets = options.secretFile.length > 0;
  const secrets = hasSecrets ? await secretChanges(tools, options, base, revision) : [];
  const files = [...pushed.files, ...secrets];
  printRevision(tools, options, { ...pushed, files, warnings }, `${files.length} changed`);
  await printPackWarnings(tools, options);
  const named = hasSecrets && { secrets: secrets.map(({ path }) => path) };
  await awaitDeployment(tools, options, { scope: options.scope, ...pushed, ...named });
}

function awaitUnchanged(tools: CliTools, options: PushOptions, revision: number): Promise<void> {
  const { scope, json } = options;
  if (!json) tools.out.line(`No changes. Revision ${revision} of ${scope} is deployed.`);
  return awaitDeployment(tools, options, { scope, revision, base: revision, files: [] });
}

async function secretChanges(
  { client }: CliTools,
  options: PushOptions,
  from: number,
  to: number,
): Promise<PlannedFile[]> {
  const asked = { scope: options.scope, from, to, withSecrets: true };
  const differences = await client(options).api.packs.differences.query(asked);
  return differences
    .filter(({ isSecret }) => isSecret)
    .map(({ path, change }) => ({ path, change }));
}

/** Prints the draft's warnings before it is sent, if a node may run an older agent. */
async function warnOfOldAgents(
  { client, out }: CliTools,
  options: PushOptions,
  { scope, base, changes }: PackDraft,
): Promise<readonly string[]> {
  const { packs } = client(options).api;
  const nodes = await packs.nodes.query({ scope });
  if (changes.length === 0 || !nodes.some(({ convergence }) => convergence.code === 'old-agent'))
    return [];
  const { warnings = [] } = await packs.check.mutate({ scope, base, changes });
  for (const warning of warnings) out.line(`Warning: ${warning}`);
  return warnings;
}

async function rollback(
  tools: CliTools,
  revision: number,
  options: RollbackOptions,
): Promise<void> {
  const { api } = tools.client(options);
  const { scope, reason = '', dryRun, json } = options;
  if (!dryRun && options.reason === undefined)
    throw new AppError('INVALID', 'Specify --reason, or preview with --dry-run.');
  const rollout = planOf(options);
  const [newest] = await api.packs.history.query({ scope });
  const base = newest?.number ?? 0;
  const differences = await api.packs.differences.query({
    scope,
    from: base,
    to: revision,
    withSecrets: true,
  });
  const all = differences.map(({ path, change }) => ({ path, change }));
  const files = all.filter((_, at) => !differences[at]?.isSecret);
  const warned = warnOfRollback(tools, options, differences);
  if (dryRun) {
    if (json) return tools.out.json({ scope, base, files, ...warned });
    for (const line of all.length === 0 ? ['No changes.'] : fileLines(all)) tools.out.line(line);
    return;
  }
  const pushed = await afterOtherRollouts(tools, options, () =>
    api.packs.restore.mutate({ scope, base, revision, reason, rollout }),
  );
  printRevision(tools, options, { ...pushed, base, files: all }, `restored from ${revision}`);
  await awaitDeployment(tools, options, { scope, ...pushed, base, files, ...warned });
}

/** @returns the fields for JSON output */
function warnOfRollback(
  { out }: CliTools,
  { json }: Options,
  differences: readonly TextDifference[],
): Pick<PushedRevision, 'warnings'> & { readonly secrets?: readonly string[] } {
  const warnings = differences.flatMap(({ warning }) => warning ?? []);
  if (!json) for (const warning of warnings) out.line(`Warning: ${warning}`);
  const secrets = differences.filter(({ isSecret }) => isSecret).map(({ path }) => path);
  return { ...(warnings.length > 0 && { warnings }), ...(secrets.length > 0 && { secrets }) };
}

interface Deployed extends PushedRevision {
  readonly base: number;
  readonly files: readonly PlannedFile[];
}

function printRevision(
  { out }: CliTools,
  { json, scope, ...plan }: PushOptions | RollbackOptions,
  { revision, base, files, warnings, deletedRules }: Deployed,
  what: string,
): void {
  if (json) return;
  for (const warning of warnings ?? []) out.line(`Warning: ${warning}`);
  for (const line of deletedRuleLines(deletedRules)) out.line(line);
  const hasWaves = planOf(plan) !== undefined;
  const next = hasWaves ? 'Progress: opsbro packs rollout status' : 'Status: opsbro packs nodes';
  out.line(`Revision ${revision} of ${scope}, ${what}. ${next}`);
  const lost = files.filter(({ change, isServerEdit }) => change !== 'added' || isServerEdit);
  if (lost.length === 0) return;
  for (const line of fileLines(lost)) out.line(`  ${line}`);
  const flags = `${scopeFlag(scope)} --reason Undo`;
  const abort = hasWaves ? `"opsbro packs rollout abort${flags}" or, after the rollout, ` : '';
  out.line(`To undo this, run ${abort}"opsbro packs rollback ${base}${flags}".`);
}

async function pull(tools: CliTools, folder: string, options: Options): Promise<void> {
  const { scope, json } = options;
  const { revision, files } = await tools.client(options).api.packs.files.query({ scope });
  mkdirSync(folder, { recursive: true });
  const overwritten = files
    .filter(({ path, text }) => differsOnDisk(join(folder, path), text))
    .map(({ path }) => path);
  const kept =
    keepReplaced(
      folder,
      overwritten.map((path) => join(folder, path)),
    ) ?? null;
  for (const { path, text } of files) {
    const target = join(folder, path);
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, text, { mode: 0o600 });
  }
  recordPull(folder, files);
  if (json) return tools.out.json({ scope, revision, files: files.length, overwritten, kept });
  tools.out.line(`Downloaded ${files.length} files of revision ${revision} to ${folder}.`);
  if (kept !== null)
    tools.out.line(`Overwrote ${overwritten.join(', ')}. The previous versions are in ${kept}.`);
}

function differsOnDisk(path: string, text: string): boolean {
  return existsSync(path) && !readFileSync(path).equals(Buffer.from(text));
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
    ['node', 'status', 'active', 'rejected', 'convergence', 'services', 'reason'],
    rows.map(({ name, status, revision, refused, isLive, convergence, services = [] }) => [
      ...[name, status, revision === 0 ? 'none' : String(revision)],
      ...[refused === 0 ? '' : String(refused), convergence.state],
      services.map((service) => `${service.name} ${service.health}`).join(', '),
      [convergence.reason, ...(isLive ? services : []).map(({ reason }) => reason)]
        .filter(Boolean)
        .join('; '),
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

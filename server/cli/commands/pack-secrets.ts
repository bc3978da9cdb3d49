import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import type { ValuesOf } from '@/common/node/cli/command';
import { GLOBAL_SCOPE } from '@/common/packs/pack-revision';
import {
  type PackSecret,
  type PackSecretRow,
  stagedReason,
} from '@/common/packs/parameters/pack-secret';
import { scopeLabel } from '@/common/packs/parameters/parameter-scope';
import type { LocationOptions } from '../cli-locations';
import { type CliTools, defineCommand, type JsonOption } from '../define-command';
import { flag, parameterScopeOption, reasonOption, SERVER_OPTIONS, text } from '../options';
import { readPackSecret } from '../pack-secret-input';
import { awaitDeployment, shouldWait, WAIT_OPTIONS } from './await-deployment';
import { afterOtherRollouts } from './await-other-rollout';
import { PLAN_OPTIONS, planOf } from './rollout';

const OPTIONS = { ...SERVER_OPTIONS, scope: parameterScopeOption };
const WAVE_OPTIONS = { ...PLAN_OPTIONS, ...WAIT_OPTIONS, reason: reasonOption.optional() };
const ARGUMENTS = {
  pack: z.string().describe('Pack name.'),
  name: z.string().describe('Name of the secret parameter, such as password.'),
};

export const SECRET_COMMANDS = [
  defineCommand({
    path: 'packs secrets set',
    summary:
      'Store a secret parameter, read from standard input or a file. Without waves, a replaced secret cannot be restored.',
    options: {
      ...OPTIONS,
      file: text('file', 'File that contains the value. Default: standard input.').optional(),
      binary: flag(
        'Store the bytes unchanged, including a final newline, for a rule that writes them to a file.',
      ),
      allowEmpty: flag(
        "Accept an empty value, for nodes that must not use a wider scope's secret.",
      ),
      ...WAVE_OPTIONS,
    },
    arguments: ARGUMENTS,
    async run(tools) {
      const { options, client, out } = tools;
      const { pack, name } = tools.arguments;
      const { scope, file = '-', binary, allowEmpty } = options;
      const { secret, notes } = await readPackSecret(file, binary);
      if (secret.value === '' && !allowEmpty)
        throw new AppError('INVALID', 'The value is empty. To store it anyway, add --allow-empty.');
      if (planOf(options) !== undefined)
        return deployInWaves(tools, options, { pack, name, scope, ...secret }, notes);
      if (shouldWait(options) || options.reason !== undefined)
        throw new AppError('INVALID', '--wait, --timeout and --reason need --waves.');
      const { packs } = client(options).api;
      const saved = await packs.setSecret.mutate({ pack, name, scope, ...secret });
      if (options.json) return out.json(saved);
      out.line(
        `Stored ${pack}.${name} for ${scopeLabel(scope)}. Destination: ${saved.destinations.join('; ')}`,
      );
      const rows = (await packs.secrets.query({ pack })).filter((row) => row.name === name);
      const own = rows.find((row) => row.scope === saved.scope);
      if (own?.nodes.length === 0 && own.withheld.length === 0)
        out.line('No node needs it yet. Each receives it when a rule or collector there asks.');
      for (const warning of [...notes, ...rows.flatMap(warningsOf)]) out.line(warning);
    },
  }),
  defineCommand({
    path: 'packs secrets list',
    summary: 'List secrets and their destinations, without values.',
    options: SERVER_OPTIONS,
    arguments: {},
    async run({ options, client, out }) {
      const rows = await client(options).api.packs.secrets.query({});
      if (options.json) return out.json(rows);
      out.table(
        ['secret', 'scope', 'nodes', 'destination'],
        rows.map(({ pack, name, label, isInFile, nodes, destinations }) => [
          `${pack}.${name}`,
          label,
          isInFile ? 'all' : String(nodes.length),
          destinations.join('; '),
        ]),
      );
      for (const warning of rows.flatMap(warningsOf)) out.line(warning);
    },
  }),
  defineCommand({
    path: 'packs secrets remove',
    summary: 'Delete a stored secret from the server and the nodes. This cannot be undone.',
    options: OPTIONS,
    arguments: ARGUMENTS,
    async run({ options, arguments: { pack, name }, client, out }) {
      const key = { pack, name, scope: options.scope };
      await client(options).api.packs.removeSecret.mutate(key);
      if (options.json) out.json(key);
      else out.line(`Removed ${pack}.${name} for ${scopeLabel(key.scope)}.`);
    },
  }),
];

/** Waves belong to the global revisions, whatever the scope of the secret. */
async function deployInWaves(
  tools: CliTools,
  given: ValuesOf<typeof OPTIONS & typeof WAVE_OPTIONS>,
  secret: PackSecret,
  notes: readonly string[],
): Promise<void> {
  const scope = GLOBAL_SCOPE;
  const options = { ...given, scope };
  const { packs, rollouts } = tools.client(options).api;
  // A token that cannot follow the deployment must not start it.
  if (tools.remoteUrl && shouldWait(options)) await rollouts.list.query({ scope });
  const [newest] = await packs.history.query({ scope });
  const base = newest?.number ?? 0;
  const { revision } = await afterOtherRollouts(tools, options, () =>
    packs.push.mutate({
      scope,
      base,
      changes: [],
      reason: given.reason ?? stagedReason([secret]),
      rollout: planOf(options),
      stagedSecrets: [secret],
      skipValidation: true,
    }),
  );
  const lines = [
    `Revision ${revision} deploys ${secret.pack}.${secret.name} for ${scopeLabel(secret.scope)} in waves. Progress: opsbro packs rollout status`,
    `To undo this, run "opsbro packs rollout abort --reason Undo" or, after the rollout, "opsbro packs rollback ${base} --reason Undo".`,
  ];
  if (!options.json) for (const line of [...lines, ...notes]) tools.out.line(line);
  await awaitDeployment(tools, options, { scope: secret.scope, revision, base });
}

/** Prints the settings of a scope that have no effect, and the secrets in its files. */
export async function printPackWarnings(
  { client, out }: CliTools,
  options: LocationOptions & JsonOption & { readonly scope: string },
): Promise<void> {
  if (options.json) return;
  const { packs } = client(options).api;
  for (const problem of await packs.unmatched.query({ scope: options.scope }))
    out.line(`Warning: ${problem}`);
  const inFiles = (await packs.secrets.query({})).filter(
    ({ isInFile, scope }) => isInFile && scope === options.scope,
  );
  for (const warning of inFiles.flatMap(warningsOf)) out.line(warning);
}

function warningsOf({ pack, name, scope, label, isInFile, withheld }: PackSecretRow): string[] {
  if (!isInFile) return withheld.map(({ node, reason }) => `Warning: ${node}: ${reason}`);
  const words = `${pack} ${name} --scope ${scope}`;
  return [
    `Warning: ${pack}.${name} is in a pack file, so it is sent to ${label}. Store it with "opsbro server packs secrets set ${words}", then unset it with "opsbro server packs parameters set ${words}".`,
  ];
}

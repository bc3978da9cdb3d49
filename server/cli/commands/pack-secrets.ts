import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import type { PackSecretRow } from '@/common/packs/parameters/pack-secret';
import { scopeLabel } from '@/common/packs/parameters/parameter-scope';
import type { LocationOptions } from '../cli-locations';
import { type CliTools, defineCommand, type JsonOption } from '../define-command';
import { flag, parameterScopeOption, SERVER_OPTIONS, text } from '../options';
import { readPackSecret } from '../pack-secret-input';

const OPTIONS = { ...SERVER_OPTIONS, scope: parameterScopeOption };
const ARGUMENTS = {
  pack: z.string().describe('Pack name.'),
  name: z.string().describe('Name of the secret parameter, such as password.'),
};

export const SECRET_COMMANDS = [
  defineCommand({
    path: 'packs secrets set',
    summary:
      'Store a secret parameter, read from standard input or a file. A replaced secret cannot be restored.',
    options: {
      ...OPTIONS,
      file: text('file', 'File that contains the value. Default: standard input.').optional(),
      binary: flag(
        'Store the bytes unchanged, including a final newline, for a rule that writes them to a file.',
      ),
      allowEmpty: flag(
        "Accept an empty value, for nodes that must not use a wider scope's secret.",
      ),
    },
    arguments: ARGUMENTS,
    async run({ options, arguments: { pack, name }, client, out }) {
      const { scope, file = '-', binary, allowEmpty } = options;
      const { secret, notes } = await readPackSecret(file, binary);
      if (secret.value === '' && !allowEmpty)
        throw new AppError('INVALID', 'The value is empty. To store it anyway, add --allow-empty.');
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

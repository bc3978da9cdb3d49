import { z } from 'zod';
import { formatDuration } from '@/common/base/duration';
import { AppError } from '@/common/base/errors';
import { ENROLMENT_MS_MIN } from '@/common/fleet/enrolment';
import { HOST_PERMISSION_NAMES } from '@/common/fleet/host-permissions';
import type { ValuesOf } from '@/common/node/cli/command';
import type { LocationOptions } from '../cli-locations';
import { type CliTools, defineCommand, type JsonOption } from '../define-command';
import { duration, flag, integerUpTo, repeated, SERVER_OPTIONS, text } from '../options';

type Options = LocationOptions & JsonOption;

type CreateOptions = ValuesOf<typeof CREATE_OPTIONS>;

const CREATE_OPTIONS = {
  ...SERVER_OPTIONS,
  note: text('text', 'Description.').optional(),
  expires: duration('Lifetime. Default: 1h.')
    .refine(
      (ms) => ms >= ENROLMENT_MS_MIN,
      `expected a duration of at least ${formatDuration(ENROLMENT_MS_MIN)}`,
    )
    .optional(),
  uses: integerUpTo(99_999, 'Maximum number of hosts. Default: 1.').optional(),
  group: repeated('name', 'Group to assign.').optional(),
  zone: text('name', 'Zone to assign.').optional(),
  addressRange: text('range', 'Allowed source addresses, such as 10.0.0.0/8.').optional(),
  needsApproval: flag('Require admin approval for each host.'),
  installCommand: flag('Print the command that installs and enrols the agent.'),
  connectDns: flag('Print the install command, set to connect systemd-resolved to the agent.'),
  compose: flag('Print a Compose file that runs the agent in a container.'),
  allow: z
    .array(z.enum(HOST_PERMISSION_NAMES))
    .meta({
      placeholder: 'permission',
      description: `Print the install command with a permission: ${HOST_PERMISSION_NAMES.join(', ')}. Repeatable.`,
    })
    .optional(),
};

export const ENROLMENT_COMMANDS = [
  defineCommand({
    path: 'join-token create',
    summary: 'Print a join string for "opsbro agent join" on another host.',
    options: CREATE_OPTIONS,
    arguments: {},
    run: (given) => create(given, given.options),
  }),
  defineCommand({
    path: 'join-token list',
    summary: 'List the tokens, without their secrets.',
    options: SERVER_OPTIONS,
    arguments: {},
    run: (given) => list(given, given.options),
  }),
  defineCommand({
    path: 'join-token revoke',
    summary: 'Revoke a join token. This cannot be undone.',
    options: SERVER_OPTIONS,
    arguments: { id: z.string().describe('Token ID.') },
    async run({ options, arguments: { id: tokenId }, ...tools }) {
      await tools.client(options).api.enrolment.revokeToken.mutate({ tokenId });
      if (options.json) return tools.out.json({ tokenId });
      tools.out.line(`Revoked token ${tokenId}.`);
    },
  }),
  defineCommand({
    path: 'keys show',
    summary: 'List server keys.',
    options: SERVER_OPTIONS,
    arguments: {},
    run: (given) => showKeys(given, given.options),
  }),
  defineCommand({
    path: 'keys rotate',
    summary: 'Create a new key, signed by the old one.',
    options: SERVER_OPTIONS,
    arguments: {},
    async run({ options, ...tools }) {
      const { api } = tools.client(options);
      await api.enrolment.rotateServerKey.mutate();
      await showKeys(tools, options);
    },
  }),
];

async function create(tools: CliTools, options: CreateOptions): Promise<void> {
  const isCommand = options.installCommand || options.allow !== undefined || options.connectDns;
  if (options.compose && isCommand) {
    throw new AppError(
      'INVALID',
      '--compose cannot be combined with --connect-dns, --install-command or --allow. To allow logs, run "opsbro agent allow logs" in the container.',
    );
  }
  const issued = await tools.client(options).api.enrolment.create.mutate({
    note: options.note,
    expiresInMs: options.expires,
    usesMax: options.uses,
    groups: options.group?.slice(),
    zone: options.zone,
    addressRange: options.addressRange,
    needsApproval: options.needsApproval,
    ...(options.allow && { allow: options.allow }),
    ...(options.connectDns && { connectDns: true }),
  });
  if (options.json) tools.out.json(issued);
  else if (options.compose)
    for (const line of issued.composeFile.trimEnd().split('\n')) tools.out.line(line);
  else tools.out.line(isCommand ? issued.oneLiner : issued.joinString);
}

async function list(tools: CliTools, options: Options): Promise<void> {
  const tokens = await tools.client(options).api.enrolment.tokens.query();
  if (options.json) return tools.out.json(tokens);
  tools.out.table(
    ['id', 'state', 'used', 'expires', 'note'],
    tokens.map(({ id, state, uses, usesMax, expiresMs, note }) => [
      id,
      state,
      `${uses} of ${usesMax}`,
      new Date(expiresMs).toISOString(),
      note,
    ]),
  );
}

async function showKeys(tools: CliTools, options: Options): Promise<void> {
  const { fingerprint, keys, tls, agentsOnOldKey } = await tools
    .client(options)
    .api.enrolment.keys.query();
  if (options.json) return tools.out.json({ fingerprint, keys, tls, agentsOnOldKey });
  tools.out.table(
    ['fingerprint', 'state', 'created'],
    keys.map((key) => [key.fingerprint, key.state, new Date(key.createdMs).toISOString()]),
  );
  tools.out.line(`Agents still on an old key: ${agentsOnOldKey}.`);
  if (tls.spkiPin !== '') tools.out.line(`Certificate pin: ${tls.spkiPin}`);
}

import { type Command, InvalidArgumentError } from 'commander';
import { DURATION_FORM, formatDuration, parseDuration } from '@/common/base/duration';
import { ENROLMENT_MS_MIN } from '@/common/fleet/enrolment';
import type { LocationOptions } from '../cli-locations';
import { type CliTools, commandOf, type JsonOption, topicOf } from '../cli-tools';

type Options = LocationOptions & JsonOption;

interface CreateOptions extends Options {
  readonly note?: string;
  readonly expires?: number;
  readonly uses?: number;
  readonly group?: readonly string[];
  readonly zone?: string;
  readonly addressRange?: string;
  readonly needsApproval?: boolean;
}

/** `join-token …` and `keys …`. */
export function addEnrolmentCommands(program: Command, tools: CliTools): void {
  const tokens = topicOf(program, 'join-token', 'Manage join tokens.');
  commandOf(tokens, 'create', 'Print a join string for "opsbro agent join" on another host.')
    .option('--note <text>', 'Description.')
    .option('--expires <duration>', 'Lifetime. Default: 1h.', duration)
    .option('--uses <count>', 'Maximum number of hosts. Default: 1.', count)
    .option('--group <name>', 'Group to assign. Repeatable.', collect)
    .option('--zone <name>', 'Zone to assign.')
    .option('--address-range <range>', 'Allowed source addresses, such as 10.0.0.0/8.')
    .option('--needs-approval', 'Require admin approval for each host.')
    .action((options: CreateOptions) => create(tools, options));
  commandOf(tokens, 'list', 'List the tokens, without their secrets.').action((options: Options) =>
    list(tools, options),
  );
  commandOf(tokens, 'revoke <id>', 'Revoke a join token.').action(
    async (tokenId: string, options: Options) => {
      await tools.client(options).api.enrolment.revokeToken.mutate({ tokenId });
      if (options.json) return tools.out.json({ tokenId });
      tools.out.line(`Revoked token ${tokenId}.`);
    },
  );
  const keys = topicOf(program, 'keys', 'Manage server identity keys.');
  commandOf(keys, 'show', 'List server keys.').action((options: Options) =>
    showKeys(tools, options),
  );
  commandOf(keys, 'rotate', 'Create a new key, signed by the old one.').action(
    async (options: Options) => {
      const { api } = tools.client(options);
      await api.enrolment.rotateServerKey.mutate();
      await showKeys(tools, options);
    },
  );
}

async function create(tools: CliTools, options: CreateOptions): Promise<void> {
  const issued = await tools.client(options).api.enrolment.create.mutate({
    note: options.note,
    expiresInMs: options.expires,
    usesMax: options.uses,
    groups: options.group?.slice(),
    zone: options.zone,
    addressRange: options.addressRange,
    needsApproval: options.needsApproval,
  });
  if (options.json) tools.out.json(issued);
  else tools.out.line(issued.joinString);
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
}

function duration(text: string): number {
  const durationMs = parseDuration(text);
  if (durationMs !== undefined && durationMs >= ENROLMENT_MS_MIN) return durationMs;
  throw new InvalidArgumentError(
    `expected ${DURATION_FORM}, of at least ${formatDuration(ENROLMENT_MS_MIN)}`,
  );
}

function count(text: string): number {
  if (/^[1-9]\d{0,4}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('Expected a positive integer.');
}

function collect(text: string, before: readonly string[] = []): readonly string[] {
  return [...before, text];
}

import type { Command } from 'commander';
import { TOKEN_DAYS_MAX, type TokenRow } from '@/common/admin/api-token';
import type { LocationOptions } from '../cli-locations';
import { type CliTools, commandOf, type JsonOption, topicOf } from '../cli-tools';
import { integerUpTo } from '../integer-argument';
import { userIdOf } from './users';

type Options = LocationOptions & JsonOption;

interface CreateOptions extends Options {
  readonly user: string;
  readonly scope: string[];
  readonly days: number;
  readonly addressRange?: string;
}

/** `tokens create`, `list`, `scopes` and `revoke`. */
export function addTokenCommands(program: Command, tools: CliTools): void {
  const tokens = topicOf(program, 'tokens', 'Manage API tokens.');
  commandOf(tokens, 'create <name>', 'Create an API token. The secret is printed only once.')
    .requiredOption('--user <email>', 'Account that owns the token.')
    .requiredOption(
      '--scope <scope>',
      'Scope to grant, such as nodes:read. Repeatable.',
      (scope: string, scopes: string[] = []) => [...scopes, scope],
    )
    .option('--days <days>', 'Days until the token expires.', integerUpTo(TOKEN_DAYS_MAX), 30)
    .option('--address-range <range>', 'Allowed client addresses, such as 10.0.0.0/8.')
    .action((name: string, options: CreateOptions) => create(tools, name, options));
  commandOf(tokens, 'list', 'List the API tokens of all accounts.').action((options: Options) =>
    list(tools, options),
  );
  commandOf(tokens, 'scopes', 'List the available scopes.').action(async (options: Options) => {
    const scopes = await tools.client(options).api.tokens.scopes.query();
    if (options.json) return tools.out.json(scopes);
    tools.out.table(
      ['scope', 'description'],
      scopes.map(({ scope, help }) => [scope, help]),
    );
  });
  commandOf(tokens, 'revoke <id>', 'Revoke an API token.').action(
    async (tokenId: string, options: Options) => {
      await tools.client(options).api.tokens.revoke.mutate({ tokenId });
      if (options.json) return tools.out.json({ tokenId });
      tools.out.line(`Revoked token ${tokenId}.`);
    },
  );
}

async function create(tools: CliTools, name: string, options: CreateOptions): Promise<void> {
  const { api } = tools.client(options);
  const issued = await api.tokens.create.mutate({
    name,
    userId: await userIdOf(api, options.user),
    scopes: options.scope,
    expiresInDays: options.days,
    addressRange: options.addressRange,
  });
  if (options.json) tools.out.json(issued);
  else tools.out.line(issued.token);
}

async function list(tools: CliTools, options: Options): Promise<void> {
  const tokens = await tools.client(options).api.tokens.list.query({ all: true });
  if (options.json) return tools.out.json(tokens);
  tools.out.table(
    ['id', 'name', 'owner', 'scopes', 'expires', 'status'],
    tokens.map((token) => [
      token.id,
      token.name,
      token.userName,
      token.scopes.join(','),
      new Date(token.expiresMs).toISOString(),
      statusOf(token, tools.clock.wallMs()),
    ]),
  );
}

function statusOf({ revoked, expiresMs }: TokenRow, nowMs: number): string {
  if (revoked) return 'revoked';
  return expiresMs <= nowMs ? 'expired' : 'active';
}

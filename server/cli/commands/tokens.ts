import { z } from 'zod';
import { TOKEN_DAYS_MAX, type TokenRow } from '@/common/admin/api-token';
import type { ValuesOf } from '@/common/node/cli/command';
import type { LocationOptions } from '../cli-locations';
import { type CliTools, defineCommand, type JsonOption } from '../define-command';
import { flag, integerUpTo, repeated, SERVER_OPTIONS, text } from '../options';
import { userIdOf } from './users';

type Options = LocationOptions & JsonOption;

type CreateOptions = ValuesOf<typeof CREATE_OPTIONS>;

const CREATE_OPTIONS = {
  ...SERVER_OPTIONS,
  user: text('email', 'Account that owns the token.'),
  scope: repeated('scope', 'Scope to grant, such as nodes:read.'),
  pack: repeated('name', 'Limit the token to this pack. Default: all packs.').optional(),
  requireApproval: flag('Require a second user to approve each deployment of the token.'),
  days: integerUpTo(TOKEN_DAYS_MAX, 'Days until the token expires. Default: 30.').default(30),
  addressRange: text('range', 'Allowed client addresses, such as 10.0.0.0/8.').optional(),
};

export const TOKEN_COMMANDS = [
  defineCommand({
    path: 'tokens create',
    summary: 'Create an API token. The secret is printed only once.',
    options: CREATE_OPTIONS,
    arguments: { name: z.string().describe('Token name.') },
    run: (given) => create(given, given.arguments.name, given.options),
  }),
  defineCommand({
    path: 'tokens list',
    summary: 'List your API tokens or, as an admin, those of all accounts.',
    options: SERVER_OPTIONS,
    arguments: {},
    run: (given) => list(given, given.options),
  }),
  defineCommand({
    path: 'tokens scopes',
    summary: 'List the available scopes.',
    options: SERVER_OPTIONS,
    arguments: {},
    async run({ options, ...tools }) {
      const scopes = await tools.client(options).api.tokens.scopes.query();
      if (options.json) return tools.out.json(scopes);
      tools.out.table(
        ['scope', 'description'],
        scopes.map(({ scope, help }) => [scope, help]),
      );
    },
  }),
  defineCommand({
    path: 'tokens revoke',
    summary: 'Revoke an API token. This cannot be undone.',
    options: SERVER_OPTIONS,
    arguments: { id: z.string().describe('Token ID.') },
    async run({ options, arguments: { id: tokenId }, ...tools }) {
      await tools.client(options).api.tokens.revoke.mutate({ tokenId });
      if (options.json) return tools.out.json({ tokenId });
      tools.out.line(`Revoked token ${tokenId}.`);
    },
  }),
];

async function create(tools: CliTools, name: string, options: CreateOptions): Promise<void> {
  const { api } = tools.client(options);
  const issued = await api.tokens.create.mutate({
    name,
    userId: await userIdOf(api, options.user),
    scopes: options.scope,
    ...(options.pack !== undefined && { packs: options.pack }),
    ...(options.requireApproval && { needsApproval: true }),
    expiresInDays: options.days,
    addressRange: options.addressRange,
  });
  if (options.json) tools.out.json(issued);
  else tools.out.line(issued.token);
}

async function list(tools: CliTools, options: Options): Promise<void> {
  const { api } = tools.client(options);
  const all = (await api.auth.me.query())?.role === 'admin';
  const tokens = await api.tokens.list.query({ all });
  if (options.json) return tools.out.json(tokens);
  tools.out.table(
    ['id', 'name', 'owner', 'scopes', 'expires', 'status', 'packs', 'approval'],
    tokens.map((token) => [
      token.id,
      token.name,
      token.userName,
      token.scopes.join(','),
      new Date(token.expiresMs).toISOString(),
      statusOf(token, tools.clock.wallMs()),
      token.packs.join(',') || 'all',
      token.needsApproval ? 'required' : '',
    ]),
  );
}

function statusOf({ revoked, expiresMs }: TokenRow, nowMs: number): string {
  if (revoked) return 'revoked';
  return expiresMs <= nowMs ? 'expired' : 'active';
}

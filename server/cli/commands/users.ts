import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import type { ConsoleClient } from '@/server/api/console/console-client';
import type { LocationOptions } from '../cli-locations';
import { type CliTools, defineCommand, type JsonOption } from '../define-command';
import { SERVER_OPTIONS } from '../options';

type Options = LocationOptions & JsonOption;

export const USER_COMMANDS = [
  defineCommand({
    path: 'users list',
    summary: 'List the accounts.',
    options: SERVER_OPTIONS,
    arguments: {},
    run: (given) => list(given, given.options),
  }),
  defineCommand({
    path: 'users reset-link',
    summary: 'Print a password reset link.',
    options: SERVER_OPTIONS,
    arguments: { email: z.string().describe('Email address of the account.') },
    async run({ options, arguments: { email }, ...tools }) {
      const { api } = tools.client(options);
      const userId = await userIdOf(api, email);
      const { link, expiresMs } = await api.users.resetLink.mutate({ userId });
      if (options.json) return tools.out.json({ link, expiresMs });
      tools.out.line(link);
    },
  }),
  defineCommand({
    path: 'users unlock',
    summary: 'Unlock an account after failed sign-ins.',
    options: SERVER_OPTIONS,
    arguments: { email: z.string().describe('Email address of the account.') },
    async run({ options, arguments: { email }, ...tools }) {
      const { api } = tools.client(options);
      await api.users.unlock.mutate({ userId: await userIdOf(api, email) });
      if (options.json) return tools.out.json({ email });
      tools.out.line(`Unlocked ${email}.`);
    },
  }),
];

async function list(tools: CliTools, options: Options): Promise<void> {
  const users = await tools.client(options).api.users.list.query();
  if (options.json) return tools.out.json(users);
  tools.out.table(
    ['name', 'email', 'role', 'state'],
    users.map(({ name, email, role, disabled }) => [
      name,
      email,
      role,
      disabled ? 'disabled' : 'active',
    ]),
  );
}

export async function userIdOf(api: ConsoleClient['api'], email: string): Promise<string> {
  const users = await api.users.list.query();
  const found = users.find((user) => user.email.toLowerCase() === email.toLowerCase());
  if (found !== undefined) return found.id;
  throw new AppError('NOT_FOUND', `User ${email} not found; see "opsbro server users list".`);
}

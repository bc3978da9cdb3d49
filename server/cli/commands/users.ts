import type { Command } from 'commander';
import { AppError } from '@/common/base/errors';
import type { ConsoleClient } from '@/server/api/console/console-client';
import type { LocationOptions } from '../cli-locations';
import { type CliTools, commandOf, type JsonOption, topicOf } from '../cli-tools';
import { addCreateAdminCommand } from './create-admin';

type Options = LocationOptions & JsonOption;

/** `users list`, `users reset-link` and `users unlock`: account recovery. */
export function addUserCommands(program: Command, tools: CliTools): void {
  const users = topicOf(program, 'users', 'Manage user accounts.');
  addCreateAdminCommand(users, tools);
  commandOf(users, 'list', 'List the accounts.').action((options: Options) => list(tools, options));
  commandOf(users, 'reset-link <email>', 'Print a password reset link.').action(
    async (email: string, options: Options) => {
      const { api } = tools.client(options);
      const userId = await userIdOf(api, email);
      const { link, expiresMs } = await api.users.resetLink.mutate({ userId });
      if (options.json) return tools.out.json({ link, expiresMs });
      tools.out.line(link);
    },
  );
  commandOf(users, 'unlock <email>', 'Unlock an account after failed sign-ins.').action(
    async (email: string, options: Options) => {
      const { api } = tools.client(options);
      await api.users.unlock.mutate({ userId: await userIdOf(api, email) });
      if (options.json) return tools.out.json({ email });
      tools.out.line(`Unlocked ${email}.`);
    },
  );
}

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

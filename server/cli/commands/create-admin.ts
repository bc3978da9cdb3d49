import { readFile } from 'node:fs/promises';
import { text as readText } from 'node:stream/consumers';
import { z } from 'zod';
import { AppError, messageOf } from '@/common/base/errors';
import { defineCommand } from '../define-command';
import { SERVER_OPTIONS, text } from '../options';

export const CREATE_ADMIN_COMMANDS = [
  defineCommand({
    path: 'users create-admin',
    summary: 'Create the first admin account.',
    options: {
      ...SERVER_OPTIONS,
      name: text('name', 'Display name. Default: Admin.').default('Admin'),
      passwordFile: text(
        'file',
        'File that contains the password. Default: standard input.',
      ).optional(),
    },
    arguments: { email: z.string().describe('Email address of the account.') },
    async run({ options, arguments: { email }, ...tools }) {
      const password = (await readPassword(options.passwordFile)).replace(/\r?\n$/, '');
      const client = tools.consoleClient(options);
      const link = await client.setUpLink();
      if (link === undefined) {
        throw new AppError(
          'CONFLICT',
          'This server already has an account. To reset a password, run "opsbro server users reset-link".',
        );
      }
      const code = new URL(link).hash.slice(1);
      const user = await client.api.auth.setUp.mutate({
        code,
        name: options.name,
        email,
        password,
      });
      if (options.json) tools.out.json(user);
      else tools.out.line(`Created admin account ${user.email}.`);
    },
  }),
];

async function readPassword(file: string | undefined): Promise<string> {
  if (file !== undefined) {
    return await readFile(file, 'utf8').catch((cause: unknown) => {
      throw new AppError('NOT_FOUND', `Cannot read ${file}: ${messageOf(cause)}.`, { cause });
    });
  }
  // A terminal would echo the password.
  if (process.stdin.isTTY) {
    throw new AppError(
      'INVALID',
      'No password given. Pipe it to this command or use --password-file.',
    );
  }
  return await readText(process.stdin);
}

import { readFile } from 'node:fs/promises';
import { text } from 'node:stream/consumers';
import type { Command } from 'commander';
import { AppError, messageOf } from '@/common/base/errors';
import type { LocationOptions } from '../cli-locations';
import { type CliTools, commandOf, type JsonOption } from '../cli-tools';

interface Options extends LocationOptions, JsonOption {
  readonly name: string;
  readonly passwordFile?: string;
}

/** `users create-admin`: completes the initial setup without a browser. */
export function addCreateAdminCommand(users: Command, tools: CliTools): void {
  commandOf(users, 'create-admin <email>', 'Create the first admin account.')
    .option('--name <name>', 'Display name.', 'Admin')
    .option('--password-file <file>', 'File that contains the password. Default: standard input.')
    .action(async (email: string, options: Options) => {
      const password = (await readPassword(options.passwordFile)).replace(/\r?\n$/, '');
      const client = tools.client(options);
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
    });
}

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
  return await text(process.stdin);
}

import type { Command } from 'commander';
import type { Clock } from '@/common/base/clock';
import type { ConsoleClient } from '@/server/api/console/console-client';
import type { Actor } from '@/server/platform/actor';
import type { CliLocations, LocationOptions } from './cli-locations';
import type { CliOutput } from './cli-output';

/** Dependencies of all commands, which never print or exit directly. */
export interface CliTools {
  readonly out: CliOutput;
  readonly places: CliLocations;
  readonly clock: Clock;
  /** The caller, as named in the audit log. */
  readonly actor: Actor;
  /** A client for the server of the selected data directory. */
  client(options: LocationOptions): ConsoleClient;
}

export interface JsonOption {
  readonly json?: boolean;
}

/** Creates a command with the common options. */
export function commandOf(program: Command, path: string, summary: string): Command {
  return program
    .command(path)
    .description(summary)
    .option('--data <dir>', 'Data directory of the server.')
    .option('--json', 'Print JSON, for scripts.');
}

/** Creates a command group, such as `users`. */
export function topicOf(program: Command, name: string, summary: string): Command {
  return program.command(name).description(summary);
}

export const DATABASE_URL_FILE = [
  '--database-url-file <file>',
  'File that contains the PostgreSQL connection string. Default: DATABASE_URL.',
] as const;

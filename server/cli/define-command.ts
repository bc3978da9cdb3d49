import type { Clock } from '@/common/base/clock';
import { type CommandDefinition, commandDefiner } from '@/common/node/cli/command';
import type { ApiClient, ConsoleClient } from '@/server/api/console/console-client';
import type { Actor } from '@/server/platform/actor';
import type { CliLocations, LocationOptions } from './cli-locations';
import type { CliOutput } from './cli-output';

/** Dependencies of all commands, which never print or exit directly. */
export interface CliTools {
  readonly out: CliOutput;
  readonly places: CliLocations;
  readonly clock: Clock;
  /** The installation directory. */
  readonly projectDirectory: string;
  /** The caller, as named in the audit log. */
  readonly actor: Actor;
  /** Set if the command acts on a remote server, with a token. */
  readonly remoteUrl?: string;
  /** A client for the selected server. */
  client(options: LocationOptions): ApiClient;
  /** A client for the server of the selected data directory. */
  consoleClient(options: LocationOptions): ConsoleClient;
}

export interface JsonOption {
  readonly json?: boolean;
}

export type Command = CommandDefinition<CliTools, void>;

/** A command's path omits `opsbro server`. */
export const defineCommand = commandDefiner<CliTools, void>();

import type { LocalClient } from '@/agent/api/local/local-client';
import type { Environment } from '@/agent/platform/env';
import { type CommandDefinition, commandDefiner } from '@/common/node/cli/command';
import type { CommandOutline } from '@/common/node/cli/command-outline';
import type { Output } from './output';

/** The dependencies of every command. A command never prints or exits directly. */
export interface CommandTools {
  readonly out: Output;
  readonly environment: Environment;
  /** The value of `--data`. */
  readonly agentData?: string | undefined;
  readonly currentDirectory: string;
  /** The directory of built-in packs. */
  readonly packsDirectory: string;
  /** All commands and groups, including the server's. */
  commands(): Promise<readonly CommandOutline[]>;
  /**
   * Connects to the local agent.
   * @throws {AppError} UNREACHABLE with instructions to start one
   */
  agent(): Promise<LocalClient>;
}

/**
 * The exit code of a command that does not throw; 0 by default. Cluster and alert commands exit
 * with 2 for a negative result, as in the original OpsBro, and with 1 if there is no response.
 */
export type ExitCode = 0 | 1 | 2;

/** The options of every command. */
export interface CommonOptions {
  readonly data?: string | undefined;
  readonly config?: string | undefined;
}

type Given = CommandTools & { readonly options: CommonOptions };

export type Command = CommandDefinition<Given, ExitCode | undefined>;

/** A command's path is also its file's path under `commands/`. `CommonOptions` are added. */
export const defineCommand = commandDefiner<Given, ExitCode | undefined>();

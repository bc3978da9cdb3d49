import type { z } from 'zod';
import type { LocalClient } from '@/agent/api/local/local-client';
import type { Environment } from '@/agent/platform/env';
import type { Output } from './output';

/** One schema for each option or argument; `describe` is its help. */
export type OptionShape = Readonly<Record<string, z.ZodType>>;

type Values<S extends OptionShape> = z.output<z.ZodObject<S>>;

/** The dependencies of every command. A command never prints or exits directly. */
export interface CommandTools {
  readonly out: Output;
  readonly environment: Environment;
  readonly currentDirectory: string;
  /** The directory of built-in packs. */
  readonly packsDirectory: string;
  /** All commands, for listings. */
  commands(): Promise<readonly Command[]>;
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

export interface CommandDefinition<Options extends OptionShape, Arguments extends OptionShape> {
  /** Such as `collectors show`; also the file's path under `commands/`. */
  readonly path: string;
  readonly summary: string;
  /** camelCase here, `--kebab-case` on the command line. `CommonOptions` are added. */
  readonly options: Options;
  /** In the order of the command line. */
  readonly arguments: Arguments;
  run(
    given: CommandTools & {
      readonly options: Values<Options> & CommonOptions;
      readonly arguments: Values<Arguments>;
    },
  ): Promise<ExitCode | undefined>;
}

/** The options of every command. */
export interface CommonOptions {
  readonly data?: string | undefined;
  readonly config?: string | undefined;
}

export interface Command {
  readonly path: string;
  readonly summary: string;
  readonly options: OptionShape;
  readonly arguments: OptionShape;
  run(
    given: CommandTools & {
      readonly options: Readonly<Record<string, unknown>> & CommonOptions;
      readonly arguments: Readonly<Record<string, unknown>>;
    },
  ): Promise<ExitCode | undefined>;
}

/** Type-checks a command definition: `run` receives exactly the declared options and arguments. */
export function defineCommand<
  const Options extends OptionShape,
  const Arguments extends OptionShape,
>(command: CommandDefinition<Options, Arguments>): Command {
  return command as unknown as Command;
}

/** The same command by another path. */
export function aliasOf(command: Command, path: string): Command {
  return { ...command, path };
}

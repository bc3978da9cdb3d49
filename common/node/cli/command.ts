import type { z } from 'zod';

/** One schema for each option or argument; `describe` is its help. */
export type OptionShape = Readonly<Record<string, z.ZodType>>;

export type ValuesOf<Shape extends OptionShape> = z.output<z.ZodObject<Shape>>;

export interface CommandSyntax<Options = OptionShape, Arguments = OptionShape> {
  /** Such as `collectors show`. */
  readonly path: string;
  readonly summary: string;
  /** It runs, but help, completion and the reference do not list it. */
  readonly isHidden?: boolean;
  /** The path of the command that this one is another name for. */
  readonly aliasFor?: string | undefined;
  /** camelCase here, `--kebab-case` on the command line. A flag that defaults to true is `--no-…`. */
  readonly options: Options;
  /** In the order of the command line. */
  readonly arguments: Arguments;
}

export interface CommandValues<
  Options extends OptionShape = OptionShape,
  Arguments extends OptionShape = OptionShape,
> {
  readonly options: ValuesOf<Options>;
  readonly arguments: ValuesOf<Arguments>;
}

export interface CommandDefinition<
  Tools,
  Result,
  Options extends OptionShape = OptionShape,
  Arguments extends OptionShape = OptionShape,
> extends CommandSyntax<Options, Arguments> {
  run(given: Tools & CommandValues<Options, Arguments>): Promise<Result>;
}

/** Returns a program's `defineCommand`, whose `run` gets exactly the declared values. */
export function commandDefiner<Tools, Result>() {
  return <const Options extends OptionShape, const Arguments extends OptionShape>(
    command: CommandDefinition<Tools, Result, Options, Arguments>,
  ) => command as unknown as CommandDefinition<Tools, Result>;
}

/** The same command by another path, which is hidden. */
export function aliasOf<Command extends CommandSyntax>(command: Command, path: string): Command {
  return { ...command, path, isHidden: true, aliasFor: command.path };
}

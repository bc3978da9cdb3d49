import { CommanderError, Command as CommandParser } from 'commander';
import { z } from 'zod';
import type { OptionShape } from '@/common/node/cli/command';
import { declareSyntax, readValues, usageSentence } from '@/common/node/cli/command-parser';
import { describeOption } from '@/common/node/cli/option-form';
import type { Command, CommonOptions } from './define-command';
import { UsageError } from './usage-error';

export const COMMON_OPTIONS = {
  data: z.string().optional().describe('Data directory of the agent.'),
  config: z.string().optional().describe('Configuration file of the agent.'),
} satisfies OptionShape;

const SHOWN =
  'A join string is a secret, and command lines are visible to all users of this host. Create a new one, and pass it to "opsbro agent join" on standard input or with --join-file.';

export interface ParsedCommand {
  readonly options: Readonly<Record<string, unknown>> & CommonOptions;
  readonly arguments: Readonly<Record<string, unknown>>;
}

/**
 * @param words the words after the command path
 * @returns the help text instead, if requested
 * @throws {UsageError} for unknown input, with a suggestion
 */
export function parseCommand(command: Command, words: readonly string[]): ParsedCommand | string {
  const parser = createParser(command);
  try {
    parser.parse(withEscapedOperands(parser, words), { from: 'user' });
    const operands = parser.args.map((word) => word.replace(ESCAPE, ''));
    const options = { ...COMMON_OPTIONS, ...command.options };
    return readValues({ ...command, options }, parser.opts(), operands);
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.code === 'commander.helpDisplayed') return parser.helpInformation();
    if (words.some((word) => word.startsWith('ops1.'))) throw new UsageError(SHOWN);
    throw new UsageError(
      `${usageSentence(withChoices(error.message, command))} See "opsbro ${command.path} --help".`,
    );
  }
}

/** Command line words cannot contain NUL. */
const ESCAPE = '\0';

/** `-7 % 3` and `-{{x}}` are expressions; no option starts like that. */
function withEscapedOperands(parser: CommandParser, words: readonly string[]): string[] {
  return words.map((word, at) => {
    const isValue = parser.options.some(({ long, required }) => required && long === words[at - 1]);
    return !isValue && /^-(?:[\s\d.({]|\w+\()/.test(word) ? `${ESCAPE}${word}` : word;
  });
}

export function createParser(command: Command): CommandParser {
  const quiet = () => undefined;
  const parser = new CommandParser(`opsbro ${command.path}`)
    .exitOverride()
    .configureOutput({ writeErr: quiet, writeOut: quiet });
  return declareSyntax(parser, { ...command, options: { ...command.options, ...COMMON_OPTIONS } });
}

/** Adds the allowed values to commander's `error: missing required argument 'what'`. */
function withChoices(message: string, command: Command): string {
  const [, name = ''] = /^error: missing required argument '(.+)'$/.exec(message) ?? [];
  const schema = command.arguments[name];
  const choices = schema === undefined ? [] : describeOption(schema).choices;
  return choices.length === 0 ? message : `${message}: expected one of ${choices.join(', ')}`;
}

import { CommanderError, Command as CommandParser, Option } from 'commander';
import { z } from 'zod';
import type { Command, CommonOptions, OptionShape } from './define-command';
import { describeOption } from './option-form';
import { UsageError } from './usage-error';

export const COMMON_OPTIONS = {
  data: z.string().optional().describe('Data directory of the agent.'),
  config: z.string().optional().describe('Configuration file of the agent.'),
} satisfies OptionShape;

const SHOWN =
  'A join string is a secret, and command lines are visible to all users of this host. Create a new one, and pass it on standard input or with --join-file.';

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
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.code === 'commander.helpDisplayed') return parser.helpInformation();
    if (words.some((word) => word.startsWith('ops1.'))) throw new UsageError(SHOWN);
    throw new UsageError(
      `${sentence(withChoices(error.message, command))} See "opsbro ${command.path} --help".`,
    );
  }
  const operands = parser.args.map((word) => word.replace(ESCAPE, ''));
  const named = Object.entries(command.arguments).map(([name, schema], index) => [
    name,
    isList(schema) ? operands.slice(index) : operands[index],
  ]);
  return {
    options: check({ ...COMMON_OPTIONS, ...command.options }, parser.opts(), command, '--'),
    arguments: check(command.arguments, Object.fromEntries(named), command, ''),
  };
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

export function createParser({ path, summary, options, arguments: given }: Command): CommandParser {
  const quiet = () => undefined;
  const parser = new CommandParser(`opsbro ${path}`)
    .description(summary)
    .exitOverride()
    .configureOutput({ writeErr: quiet, writeOut: quiet })
    .allowExcessArguments(false);
  for (const [name, schema] of Object.entries(given)) {
    const { isOptional, help } = describeOption(schema);
    const words = isList(schema) ? `${name}...` : name;
    parser.argument(isOptional ? `[${words}]` : `<${words}>`, help);
  }
  for (const [name, schema] of Object.entries({ ...options, ...COMMON_OPTIONS })) {
    parser.addOption(createOption(name, schema));
  }
  return parser.helpOption('-h, --help', 'Show this help.');
}

/** The last argument may be variadic, so that a reason needs no quotes. */
function isList(schema: z.ZodType): boolean {
  return describeOption(schema).kind === 'list';
}

function createOption(name: string, schema: z.ZodType): Option {
  const { kind, help } = describeOption(schema);
  const flag = `--${kebab(name)}`;
  if (kind === 'flag') return new Option(flag, help);
  const option = new Option(`${flag} <${kind === 'list' ? 'setting' : name.toLowerCase()}>`, help);
  if (kind === 'list') {
    option.argParser((value: string, before: string[] = []) => [...before, value]);
  }
  return option;
}

function check(
  shape: OptionShape,
  values: unknown,
  command: Command,
  prefix: string,
): Record<string, unknown> {
  const result = z.object(shape).safeParse(values);
  if (result.success) return result.data;
  const [issue] = result.error.issues;
  const name = String(issue?.path[0] ?? '');
  const place = prefix === '' ? name : `${prefix}${kebab(name)}`;
  throw new UsageError(`${place}: ${faultOf(issue)}. See "opsbro ${command.path} --help".`);
}

/** Rewords zod's `Invalid option: expected one of "alive"|"dead"`. */
function faultOf(issue: z.core.$ZodIssue | undefined): string {
  if (issue?.code !== 'invalid_value') return issue?.message ?? 'invalid value';
  return `expected ${issue.values.length > 1 ? 'one of ' : ''}${issue.values.join(', ')}`;
}

/** Adds the allowed values to commander's `error: missing required argument 'what'`. */
function withChoices(message: string, command: Command): string {
  const [, name = ''] = /^error: missing required argument '(.+)'$/.exec(message) ?? [];
  const schema = command.arguments[name];
  const choices = schema === undefined ? [] : describeOption(schema).choices;
  return choices.length === 0 ? message : `${message}: expected one of ${choices.join(', ')}`;
}

/** Rewords commander's `error: unknown option '--x'\n(Did you mean --y?)`. */
function sentence(message: string): string {
  const plain = message
    .replace(/^error: /, '')
    .replace(/\n\(Did you mean (.+)\?\)$/, '; did you mean $1?');
  const text = plain.charAt(0).toUpperCase() + plain.slice(1);
  return /[.?]$/.test(text) ? text : `${text}.`;
}

function kebab(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

import { type Command, InvalidArgumentError, Option } from 'commander';
import { z } from 'zod';
import type { CommandSyntax, CommandValues, OptionShape } from './command';
import { describeOption, kebab, optionFlag } from './option-form';

/** Adds a command's summary, arguments and options to its parser. */
export function declareSyntax(parser: Command, syntax: CommandSyntax): Command {
  const alias = syntax.aliasFor === undefined ? '' : ` Alias of "${syntax.aliasFor}".`;
  parser.description(`${syntax.summary}${alias}`).allowExcessArguments(false);
  for (const [name, schema] of Object.entries(syntax.arguments)) {
    const { isOptional, help } = describeOption(schema);
    const words = isList(schema) ? `${name}...` : name;
    parser.argument(isOptional ? `[${words}]` : `<${words}>`, help);
  }
  for (const [name, schema] of Object.entries(syntax.options)) {
    parser.addOption(createOption(name, schema));
  }
  return parser.helpOption('-h, --help', 'Show this help.');
}

/**
 * Validates what the parser found.
 * @throws {InvalidArgumentError} naming the option or argument
 */
export function readValues(
  syntax: CommandSyntax,
  options: Readonly<Record<string, unknown>>,
  operands: readonly string[],
): CommandValues {
  const named = Object.entries(syntax.arguments).map(([name, schema], index) => [
    name,
    isList(schema) ? operands.slice(index) : operands[index],
  ]);
  return {
    options: check(syntax.options, options, '--'),
    arguments: check(syntax.arguments, Object.fromEntries(named), ''),
  };
}

/** The last argument may be variadic, so that a reason needs no quotes. */
function isList(schema: z.ZodType): boolean {
  return describeOption(schema).kind === 'list';
}

function createOption(name: string, schema: z.ZodType): Option {
  const { kind, help, placeholder } = describeOption(schema);
  const flag = optionFlag(name, schema);
  if (kind === 'flag') return new Option(flag, help);
  const value = placeholder ?? (kind === 'list' ? 'setting' : name.toLowerCase());
  const option = new Option(`${flag} <${value}>`, help);
  if (kind === 'list') {
    option.argParser((value: string, before: string[] = []) => [...before, value]);
  }
  return option;
}

function check(
  shape: OptionShape,
  values: Readonly<Record<string, unknown>>,
  prefix: string,
): Record<string, unknown> {
  const result = z.object(shape).safeParse(values);
  if (result.success) return result.data;
  const [issue] = result.error.issues;
  const name = String(issue?.path[0] ?? '');
  const place = prefix === '' ? name : `${prefix}${kebab(name)}`;
  const isMissing = values[name] === undefined && issue?.message.startsWith('Invalid input');
  throw new InvalidArgumentError(
    `${place}: ${isMissing ? 'this option is required' : faultOf(issue)}.`,
  );
}

/** Rewords zod's `Invalid option: expected one of "alive"|"dead"`. */
function faultOf(issue: z.core.$ZodIssue | undefined): string {
  if (issue?.code !== 'invalid_value') return issue?.message ?? 'invalid value';
  return `expected ${issue.values.length > 1 ? 'one of ' : ''}${issue.values.join(', ')}`;
}

/** Rewords commander's `error: unknown option '--x'\n(Did you mean --y?)`. */
export function usageSentence(message: string): string {
  if (!message.startsWith('error: ')) return message;
  const plain = message
    .replace(/^error: /, '')
    .replace(/\n\(Did you mean (.+)\?\)$/, '; did you mean $1?');
  const text = plain.charAt(0).toUpperCase() + plain.slice(1);
  return /[.?]$/.test(text) ? text : `${text}.`;
}

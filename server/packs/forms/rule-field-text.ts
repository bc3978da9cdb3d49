import { AppError } from '@/common/base/errors';
import { splitArguments } from '@/common/monitoring/plugin-arguments';
import type { RuleField } from '@/common/packs/rule-form';

const PLAIN_WORD = /^[\w@%+=:,./{}-]+$/;

/** A stored value as its form field shows it. */
export function fieldText({ kind }: Pick<RuleField, 'kind'>, value: unknown): string {
  if (value === undefined || value === null) return '';
  if (Array.isArray(value))
    return kind === 'list' ? value.map(commandText).join('\n') : commandText(value);
  if (typeof value !== 'object') return String(value);
  return Object.entries(value)
    .map(([name, each]) => `${name}: ${each}`)
    .join('\n');
}

/**
 * The value to store for a field's text; undefined leaves the key out.
 * @throws {AppError} INVALID, starting with the field's name
 */
export function fieldValue(
  { name, kind }: Pick<RuleField, 'name' | 'kind'>,
  text: string,
): unknown {
  const trimmed = text.trim();
  if (trimmed === '') return undefined;
  const lines = trimmed.split(/\s*\n\s*/);
  switch (kind) {
    case 'lines':
      return text.replaceAll('\r\n', '\n');
    case 'list':
      return lines;
    case 'mapping':
      return mappingOf(name, lines);
    case 'number':
      return /^\d{1,15}$/.test(trimmed) ? Number(trimmed) : trimmed;
    case 'boolean':
      return trimmed === 'true' || (trimmed === 'false' ? false : trimmed);
    default:
      // The indentation of a line is part of it.
      return name === 'line' ? text : trimmed;
  }
}

/** @throws {AppError} INVALID for a command that needs a shell */
export function commandsValue(text: string): unknown {
  for (const line of text.split('\n').filter((each) => each.trim() !== '')) {
    const words = splitArguments(line);
    if (typeof words === 'string') throw new AppError('INVALID', `commands: ${words}`);
  }
  return fieldValue({ name: 'commands', kind: 'list' }, text);
}

function mappingOf(field: string, lines: readonly string[]): Record<string, string> {
  const entries = new Map<string, string>();
  for (const [index, line] of lines.entries()) {
    const [, name, value] = /^(.+?):\s+(.+)$/.exec(line) ?? /^(\S+)\s+(.+)$/.exec(line) ?? [];
    if (name === undefined || value === undefined)
      throw new AppError('INVALID', `${field}: expected NAME: VALUE on line ${index + 1}`);
    if (entries.has(name)) throw new AppError('INVALID', `${field}: ${name} is listed twice`);
    // People copy the quotes from examples in YAML.
    entries.set(name, value.replace(/^(["'])([^"']*)\1$/, '$2'));
  }
  return Object.fromEntries(entries);
}

/** An argument list as the command line that splits into it again. */
function commandText(value: unknown): string {
  if (!Array.isArray(value)) return String(value);
  const quoted = (word: string): string =>
    PLAIN_WORD.test(word) ? word : `"${word.replace(/["\\]/g, '\\$&')}"`;
  return value.map((word) => quoted(String(word))).join(' ');
}

import { LIST_ENTRY } from './schema-lookup';

export interface YamlPosition {
  /** The path of the mapping for a key, or of the value itself. */
  readonly keys: readonly string[];
  readonly is: 'key' | 'value';
  /** The part of the key or value before the caret. */
  readonly typed: string;
}

interface Parent {
  readonly column: number;
  readonly key: string;
}

const LINE = /^(\s*)((?:-\s+)*)(?:([\w-]+):(?:\s+|$))?(.*)$/;

/**
 * Where the end of a text is in its document. It goes by indentation, because a parser cannot
 * place a half-typed key.
 */
export function yamlPosition(before: string): YamlPosition | undefined {
  const lines = before.split('\n');
  const last = lines.pop() ?? '';
  const above = lines.filter((line) => !/^\s*(?:#|$)/.test(line)).reduce(entered, []);
  const keys = entered(above, last).map(({ key }) => key);
  const [, , , key, rest = ''] = LINE.exec(last) ?? [];
  if (rest.startsWith('{') && !rest.startsWith('{{')) return inFlowMapping(keys, rest);
  if (/^\s*#/.test(last) || last.endsWith(':')) return undefined;
  if (key !== undefined) return { keys, is: 'value', typed: rest };
  return /^[\w-]*$/.test(rest) ? { keys, is: 'key', typed: rest } : undefined;
}

/** The open keys and list entries after a line. */
function entered(parents: readonly Parent[], line: string): Parent[] {
  const [, indent = '', dashes = '', key] = LINE.exec(line) ?? [];
  const start = indent.length;
  // A list may be indented as far as its key.
  const outer = parents.filter(
    ({ column, key: name }) =>
      column < start || (column === start && dashes !== '' && name !== LIST_ENTRY),
  );
  return [
    ...outer,
    ...[...dashes.matchAll(/-/g)].map(({ index }) => ({ column: start + index, key: LIST_ENTRY })),
    ...(key === undefined ? [] : [{ column: start + dashes.length, key }]),
  ];
}

/** In `{ a: 1, b: 2 }`, without nesting. */
function inFlowMapping(keys: readonly string[], text: string): YamlPosition | undefined {
  const unquoted = text.replace(/"[^"]*"|'[^']*'|\[[^\]]*\]/g, '_');
  const [, key, typed] = /^\{(?:[^{}["']*,)?\s*(?:([\w-]+):\s+)?([\w-]*)$/.exec(unquoted) ?? [];
  if (typed === undefined) return undefined;
  return key === undefined
    ? { keys, is: 'key', typed }
    : { keys: [...keys, key], is: 'value', typed };
}

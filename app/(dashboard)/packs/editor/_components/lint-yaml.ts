import {
  type ErrorCode,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  type YAMLError,
  type YAMLMap,
} from 'yaml';
import type { LineProblem } from '@/app/_components/editor/create-editor';
import { nearest } from '@/common/base/nearest';
import { parseYaml } from '@/common/base/parse-yaml';
import type { JsonSchema } from '@/common/packs/pack-schema';
import { LIST_ENTRY, propertiesOf, schemasAt } from './schema-lookup';

type Finding = readonly [offset: number, message: string];

const INDENTATION =
  'Align this line with the other keys of its block, and write it as "key: value".';

/** The parser's messages use the terms of the YAML specification. */
const SYNTAX_HELP: Readonly<Partial<Record<ErrorCode, string>>> = {
  BAD_INDENT: `Wrong indentation, or a bracket that is not closed. ${INDENTATION}`,
  BLOCK_AS_IMPLICIT_KEY:
    'A value contains ": ", or the next line is indented too far. Put such a value in quotes.',
  MULTILINE_IMPLICIT_KEY: INDENTATION,
  TAB_AS_INDENT: 'Indent with spaces instead of tabs.',
  UNEXPECTED_TOKEN:
    'Unexpected text. Put a value that starts with a quote or a bracket in quotes as a whole.',
};

/** The top-level keys of the original's format, which the schemas do not describe. */
const ORIGINAL_ROOT = /^(?:check|service|detector|role|dashboard|compliance|installor|generator)$/;

/** The first syntax error, or else every unknown key. Validation reports one error for each file. */
export function lintYaml(text: string, schema: JsonSchema | undefined): LineProblem[] {
  const lines = new LineCounter();
  const { errors, contents } = parseYaml(text, lines);
  const located = ([offset, message]: Finding): LineProblem => {
    const { line, col } = lines.linePos(offset);
    return { line: Math.max(line, 1), column: Math.max(col, 1), severity: 'error', message };
  };
  const [error] = errors;
  if (error !== undefined) return [located([error.pos[0], syntaxHelp(error, text)])];
  if (schema === undefined || !isMap(contents) || isOriginal(contents)) return [];
  return unknownKeys(contents, schema, []).map(located);
}

function syntaxHelp({ code, message, pos: [offset] }: YAMLError, text: string): string {
  const before = text.slice(text.lastIndexOf('\n', offset - 1) + 1, offset);
  if (/^[\s-]*[\w-]+:\s+\{\{/.test(before)) return 'Put a value that starts with {{ in quotes.';
  return SYNTAX_HELP[code] ?? message;
}

function isOriginal({ items }: YAMLMap): boolean {
  return items.length === 1 && ORIGINAL_ROOT.test(String(items[0]?.key));
}

function unknownKeys(node: unknown, root: JsonSchema, keys: readonly string[]): Finding[] {
  if (isSeq(node))
    return node.items.flatMap((item) => unknownKeys(item, root, [...keys, LIST_ENTRY]));
  if (!isMap(node)) return [];
  const schemas = schemasAt(root, keys);
  const known = propertiesOf(schemas).map(([name]) => name);
  const isClosed =
    schemas.some(({ additionalProperties }) => additionalProperties === false) &&
    schemas.every((schema) => Object.keys(schema).length > 0);
  return node.items.flatMap(({ key, value }): Finding[] => {
    const name = isScalar(key) ? String(key.value) : '';
    if (!isClosed || known.includes(name)) return unknownKeys(value, root, [...keys, name]);
    if (!isNode(key) || !/^[\w-]+$/.test(name)) return [];
    const near = nearest(name, known);
    const hint =
      near === undefined ? 'Press Ctrl+Space to list the keys.' : `Did you mean ${near}?`;
    return [[key.range?.[0] ?? 0, `Unknown key ${name}. ${hint}`]];
  });
}

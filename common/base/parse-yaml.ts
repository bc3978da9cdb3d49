import {
  CST,
  Document,
  isScalar,
  Lexer,
  LineCounter,
  type Node,
  parseDocument,
  type SchemaOptions,
  visit,
  YAMLParseError,
} from 'yaml';
import { AppError, messageOf } from './errors';
import { restoreText } from './yaml-as-typed';

const DEPTH_MAX = 200;
/** The library scans all anchors and aliases to resolve each alias. */
const ALIASES_MAX = 1_000;
/** Keys, values, separators and lines: about 50,000 lines of `key: value`. */
const TOKENS_MAX = 200_000;
/** Shorter texts parse quickly however they are nested. */
const PRESCAN_LENGTH = 16_384;

/** Parses YAML with limits on size, nesting and aliases. Problems are returned in `errors`. */
export function parseYaml(
  text: string,
  lineCounter: LineCounter,
  version: '1.1' | '1.2' = '1.2',
  options: SchemaOptions = {},
): Document {
  const excess = text.length > PRESCAN_LENGTH ? exceededLimit(text) : undefined;
  if (excess !== undefined) {
    const empty = new Document();
    lineCounter.addNewLine(0);
    addError(empty, excess);
    return empty;
  }
  // The library's duplicate key check takes quadratic time.
  const document = parseDocument(withLineFeeds(text), {
    ...options,
    lineCounter,
    prettyErrors: false,
    version,
    uniqueKeys: false,
  });
  const [error] = document.errors;
  if (error !== undefined) {
    error.message += pasteHint(text);
    return document;
  }
  restoreText(document);
  let aliases = 0;
  visit(document, {
    Alias(_, { range }) {
      if (aliases++ === ALIASES_MAX)
        addError(document, `More than ${ALIASES_MAX} aliases`, range?.[0]);
    },
    Pair(_, { key, value }, ancestors) {
      // At the top level, this is a pack parameter with a type of its own.
      if (ancestors.at(-1) === document.contents) return;
      // As a number, 0o620 would be indistinguishable from the mode 400.
      if (!isScalar(key) || key.value !== 'permissions' || !isScalar(value)) return;
      if (/^0o?[0-7]{3,4}$/.test(value.source ?? '')) value.value = value.source;
    },
    Map(_, { items }) {
      // In the original pack format, the last duplicate wins.
      if (version === '1.1') return;
      const seen = new Set<unknown>();
      const duplicate = items
        .map(({ key }) => key)
        .filter(isScalar)
        .find(({ value }) => seen.size === seen.add(value).size);
      if (duplicate !== undefined)
        addError(document, 'Map keys must be unique', duplicate.range?.[0]);
    },
  });
  return document;
}

/**
 * Returns the value of a YAML text, within the limits of `parseYaml`.
 * @param prepare may change the parsed nodes, or add errors
 * @throws {AppError} INVALID with the position
 */
export function parseYamlValue(
  path: string,
  text: string,
  prepare?: (document: Document) => void,
): unknown {
  const lines = new LineCounter();
  const document = parseYaml(text, lines);
  prepare?.(document);
  const invalid = (offset: number, message: string): AppError => {
    const { line, col } = lines.linePos(offset);
    return new AppError('INVALID', `${path}:${line}:${col}: invalid YAML: ${message}.`);
  };
  const [error] = document.errors;
  if (error !== undefined) throw invalid(error.pos[0], error.message);
  try {
    return document.toJS({ maxAliasCount: 100 });
  } catch (thrown) {
    throw invalid(0, messageOf(thrown));
  }
}

/**
 * Adds an error for a value such as `!web`, which YAML reads as a tag and drops.
 * @param placeholder matches text that stands for a quoted value, which loses nothing to a tag
 */
export function rejectLocalTags(document: Document, placeholder: RegExp): void {
  visit(document, {
    Scalar(_, { type, tag, range, source = '' }) {
      if (type === 'PLAIN' && tag?.startsWith('!') && source.search(placeholder) !== 0)
        addError(document, 'Quote a value that starts with "!"', range?.[0]);
    },
  });
}

/** The offset of the key or its nearest ancestor. */
export function offsetOf(document: Document, path: readonly PropertyKey[]): number {
  for (let length = path.length; length > 0; length--) {
    const node = document.getIn(path.slice(0, length), true) as Node | undefined;
    if (node?.range != null) return node.range[0];
  }
  return 0;
}

/** Converts CR-only line endings, which the library does not accept. Offsets do not change. */
export function withLineFeeds(text: string): string {
  return text.includes('\n') ? text : text.replaceAll('\r', '\n');
}

function pasteHint(text: string): string {
  if (/^```/m.test(text)) return '; remove the Markdown code fence';
  return text.includes('\u00a0') ? '; the file contains non-breaking spaces (U+00A0)' : '';
}

function addError(document: Document, message: string, offset = 0): void {
  document.errors.push(new YAMLParseError([offset, offset + 1], 'UNEXPECTED_TOKEN', message));
}

const DEPTH_STEPS: ReadonlyMap<string, number> = new Map([
  ['[', 1],
  ['{', 1],
  [']', -1],
  ['}', -1],
]);

/** Scanning is much cheaper than parsing. */
function exceededLimit(text: string): string | undefined {
  let [depth, dashes, tokens] = [0, 0, 0];
  for (const token of new Lexer().lex(text)) {
    if ([CST.SCALAR, ' '].includes(token.charAt(0))) continue;
    depth += DEPTH_STEPS.get(token) ?? 0;
    dashes = token === '-' ? dashes + 1 : 0;
    if (Math.abs(depth) > DEPTH_MAX)
      return `Brackets are nested more than ${DEPTH_MAX} levels deep`;
    if (dashes > DEPTH_MAX) return `Lists are nested more than ${DEPTH_MAX} levels deep`;
    if (++tokens > TOKENS_MAX)
      return `The file exceeds the limit of ${TOKENS_MAX} YAML tokens (about 50,000 keys); split it`;
  }
  return undefined;
}

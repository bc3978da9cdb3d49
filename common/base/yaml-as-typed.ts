import {
  type Document,
  type DocumentOptions,
  isMap,
  isPair,
  isScalar,
  type ParseOptions,
  parseDocument,
  type Scalar,
  type SchemaOptions,
  visit,
  YAMLParseError,
} from 'yaml';

/** Keys whose value is text. Other keys that need text refuse a number. */
const TEXT_KEYS: readonly unknown[] = [
  'at_least',
  'content',
  'group',
  'if_group',
  'line',
  'name',
  'owner',
  'pattern',
  'summary',
  'title',
  'user',
  'version',
];
const PATTERN_KEYS: readonly unknown[] = ['pattern', 'exclude', 'commands'];
/** Mappings whose values are text. */
const TEXT_MAPS: readonly unknown[] = ['labels', 'refused', 'settings'];
/** Everywhere else, the items of a list are text. */
const NUMBER_LISTS: readonly unknown[] = ['choices', 'for_each', 'variables', 'vars'];

type Options = DocumentOptions & ParseOptions & SchemaOptions;

/** Restores text that YAML changed by reading it as a number, such as `007`, `1.10` and `0x1F`. */
export function restoreText(document: Document): void {
  const isOriginal = document.directives?.yaml.version === '1.1';
  const aliases = new Set<string>();
  visit(document, { Alias: (_, { source }) => void aliases.add(source) });
  visit(document, {
    Scalar(position, node, ancestors) {
      if (position !== 'key' && PATTERN_KEYS.includes(keysOf(ancestors).at(-1)))
        restorePattern(document, node, aliases);
      if (!isAltered(node)) return;
      const keys = keysOf(ancestors);
      // The original format derives a parameter's type from its value.
      if (position === 'value' && isOriginal && keys.length === 1) return;
      if (isText(position, keys, ancestors.at(-2))) node.value = node.source;
    },
  });
}

function keysOf(ancestors: readonly unknown[]): unknown[] {
  return ancestors.filter(isPair).map(({ key }) => (isScalar(key) ? key.value : ''));
}

function isAltered({ value, source, tag }: Scalar): boolean {
  return typeof value === 'number' && tag === undefined && String(value) !== source;
}

/** A pattern may start with `!` or `&`, or contain `#`, which YAML would drop silently. */
function restorePattern(document: Document, node: Scalar, aliases: ReadonlySet<string>): void {
  const { type, tag, anchor, comment, range } = node;
  if (type !== 'PLAIN') return;
  if (/^\d/.test(comment ?? '')) {
    const at = range?.[1] ?? 0;
    const message = '" #" starts a comment. Quote the pattern, or put a space after "#"';
    document.errors.push(new YAMLParseError([at, at + 1], 'UNEXPECTED_TOKEN', message));
  }
  const isIdle = anchor !== undefined && !aliases.has(anchor);
  const prefix = tag?.startsWith('!') ? tag : isIdle && `&${anchor}`;
  if (!prefix) return;
  const typed = `${prefix} ${node.source}`.trim();
  Object.assign(node, {
    value: typed,
    source: typed,
    tag: undefined,
    anchor: isIdle ? undefined : anchor,
  });
}

function isText(position: unknown, keys: readonly unknown[], map: unknown): boolean {
  if (position === 'key') return true;
  if (keys.some((key) => NUMBER_LISTS.includes(key))) return false;
  if (position !== 'value') return position !== null;
  const isSysctl = keys.at(-1) === 'value' && isMap(map) && map.has('key');
  return isSysctl || TEXT_KEYS.includes(keys.at(-1)) || TEXT_MAPS.includes(keys.at(-2));
}

/** Parses a file that is edited and printed again, or whose size was already checked. */
export function typedDocument(text: string, options?: Options): Document {
  const document = parseDocument(text, options);
  restoreText(document);
  return document;
}

/** @throws {Error} for invalid YAML */
export function typedValue(text: string, options?: Options): unknown {
  const document = typedDocument(text, options);
  if (document.errors[0] !== undefined) throw document.errors[0];
  return document.toJS();
}

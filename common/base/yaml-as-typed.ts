import {
  type Document,
  type DocumentOptions,
  isMap,
  isPair,
  isScalar,
  type ParseOptions,
  parseDocument,
  Scalar,
  type ScalarTag,
  type SchemaOptions,
  visit,
} from 'yaml';
import { stringifyString } from 'yaml/util';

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
/** The keys of a `command` rule whose value is text. */
const COMMAND_KEYS: readonly unknown[] = ['once_per_zone', 'probe_output', 'probe_stdin', 'stdin'];
const NUMBER_TYPES: readonly unknown[] = ['int', 'float'];

type Options = DocumentOptions & ParseOptions & SchemaOptions;

/** Prints restored text without quotes, because a parameter may declare it as a number. */
const AS_TYPED: ScalarTag = {
  tag: 'tag:yaml.org,2002:str',
  format: 'AS_TYPED',
  default: true,
  identify: (value) => typeof value === 'string',
  resolve: (text) => text,
  stringify: (node, context, ...callbacks) =>
    node.value === node.source
      ? String(node.source)
      : stringifyString(node, { ...context, actualString: true }, ...callbacks),
};

/** Prints a number as it was typed, unless it has been edited. */
const NUMBER_AS_TYPED: ScalarTag = {
  tag: 'tag:yaml.org,2002:float',
  format: 'NUMBER_AS_TYPED',
  default: true,
  // The library only selects among the number tags that have a test. This one never matches.
  test: /^(?!)/,
  identify: (value) => typeof value === 'number',
  resolve: (text) => Number(text),
  stringify: ({ value, source }) => (Number(source) === value ? String(source) : String(value)),
};

/** Restores text that YAML changed by reading it as a number, such as `007`, `1.10` and `0x1F`. */
export function restoreText(document: Document): void {
  const isOriginal = document.directives?.yaml.version === '1.1';
  document.schema.tags = [...document.schema.tags, AS_TYPED, NUMBER_AS_TYPED];
  const aliases = new Set<string>();
  visit(document, { Alias: (_, { source }) => void aliases.add(source) });
  visit(document, {
    Scalar(position, node, ancestors) {
      if (position !== 'key' && PATTERN_KEYS.includes(keysOf(ancestors).at(-1)))
        restorePattern(node, aliases);
      if (!isAltered(node)) return;
      const keys = keysOf(ancestors);
      // The original format derives a parameter's type from its value.
      if (position === 'value' && isOriginal && keys.length === 1) return;
      if (isText(position, keys, ancestors.at(-2))) restoreSource(node, position);
      else keepSpelling(node);
    },
  });
}

/**
 * The document's value with each number as its typed text, if that differs from the usual one.
 * @returns `undefined` if none does
 */
export function spellingsOf(document: Document): unknown {
  const altered: [Scalar, unknown][] = [];
  visit(document, {
    Scalar(_, node) {
      if (isAltered(node)) altered.push([node, node.value]);
    },
  });
  if (altered.length === 0) return undefined;
  for (const [node] of altered) node.value = node.source;
  try {
    return document.toJS();
  } finally {
    for (const [node, value] of altered) node.value = value;
  }
}

/** The part of a value or of its spellings below these keys. */
export function valueAt(value: unknown, keys: readonly PropertyKey[]): unknown {
  return keys.reduce<unknown>((inner, key) => Object(inner)[key], value);
}

/** A value for writing into a `typedDocument`, which then prints its numbers as they were typed. */
export function spelledValue(text: string, options?: Options): unknown {
  const document = typedDocument(text, options);
  if (document.errors[0] !== undefined) throw document.errors[0];
  return withScalars(document.toJS(), spellingsOf(document));
}

function withScalars(value: unknown, spelling: unknown): unknown {
  if (typeof value === 'number' && typeof spelling === 'string' && Number(spelling) === value)
    return Object.assign(new Scalar(value), { source: spelling, format: 'NUMBER_AS_TYPED' });
  if (spelling === undefined || value === null || typeof value !== 'object') return value;
  const inner = (each: unknown, key: PropertyKey): unknown =>
    withScalars(each, valueAt(spelling, [key]));
  if (Array.isArray(value)) return value.map(inner);
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, inner(each, key)]));
}

/** YAML for a value that may come from `spelledValue`. */
export function spelledText(value: unknown): string {
  const document = typedDocument('');
  document.contents = document.createNode(value);
  return document.toString({ lineWidth: 0 });
}

export interface YamlWarning {
  readonly offset: number;
  /** It quotes no value, which may be a secret. */
  readonly message: string;
}

/** Finds comments and tags that may have been meant as part of a value. */
export function droppedTextWarnings(document: Document, text: string): YamlWarning[] {
  const warnings: YamlWarning[] = [];
  if (!/#\d|!/.test(text)) return warnings;
  visit(document, {
    Scalar(_, { type, tag, range }, ancestors) {
      const [start = 0, end = 0] = range ?? [];
      if (tag?.startsWith('!'))
        warnings.push({
          offset: start,
          message:
            '"!" starts a YAML tag, which is ignored. Remove the tag, or put it inside quotes with the value',
        });
      const isPattern = type === 'PLAIN' && PATTERN_KEYS.includes(keysOf(ancestors).at(-1));
      if (isPattern && /^[ \t]+#\d/.test(text.slice(end)))
        warnings.push({
          offset: end,
          message:
            '" #" starts a comment, which is not part of the pattern. If it is one, put a space after "#"; otherwise quote the pattern. Agents of 0.3.0 reject this spelling',
        });
    },
  });
  return warnings;
}

function keysOf(ancestors: readonly unknown[]): unknown[] {
  return ancestors.filter(isPair).map(({ key }) => (isScalar(key) ? key.value : ''));
}

function restoreSource(node: Scalar, position: unknown): void {
  node.value = node.source;
  if (position === 'value') node.format = 'AS_TYPED';
}

function keepSpelling(node: Scalar): void {
  if (Number(node.source) === node.value) node.format = 'NUMBER_AS_TYPED';
}

function isAltered({ value, source, tag }: Scalar): boolean {
  return typeof value === 'number' && tag === undefined && String(value) !== source;
}

/** A pattern may start with `!` or `&`, which YAML would drop silently. */
function restorePattern(node: Scalar, aliases: ReadonlySet<string>): void {
  const { type, tag, anchor } = node;
  if (type !== 'PLAIN') return;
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
  // The definition of a number parameter, whatever its name.
  if (isMap(map) && map.has('default') && NUMBER_TYPES.includes(map.get('type'))) return false;
  // Its keys are the names of roles and groups.
  if (keys[0] === 'dns' && keys[1] === 'ports') return false;
  if (isCommandText(keys)) return true;
  const isSysctl = keys.at(-1) === 'value' && isMap(map) && map.has('key');
  return isSysctl || TEXT_KEYS.includes(keys.at(-1)) || TEXT_MAPS.includes(keys.at(-2));
}

function isCommandText(keys: readonly unknown[]): boolean {
  if (!keys.includes('rule') && !keys.includes('rules')) return false;
  const isVariable = keys.at(-2) === 'environment';
  const parent = keys.at(isVariable ? -3 : -2);
  const isOfRule = parent === 'command' || parent === 'parameters';
  return isOfRule && (isVariable || COMMAND_KEYS.includes(keys.at(-1)));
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

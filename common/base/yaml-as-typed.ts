import {
  type Document,
  type DocumentOptions,
  isMap,
  isPair,
  isScalar,
  type ParseOptions,
  parseDocument,
  type SchemaOptions,
  visit,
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
/** Mappings whose values are text. */
const TEXT_MAPS: readonly unknown[] = ['labels', 'refused', 'settings'];
/** Everywhere else, the items of a list are text. */
const NUMBER_LISTS: readonly unknown[] = ['choices', 'for_each', 'variables', 'vars'];

type Options = DocumentOptions & ParseOptions & SchemaOptions;

/** Restores text that YAML changed by reading it as a number, such as `007`, `1.10` and `0x1F`. */
export function restoreText(document: Document): void {
  const isOriginal = document.directives?.yaml.version === '1.1';
  visit(document, {
    Scalar(position, node, ancestors) {
      const { value, source, tag } = node;
      if (typeof value !== 'number' || tag !== undefined || String(value) === source) return;
      const keys = ancestors.filter(isPair).map(({ key }) => (isScalar(key) ? key.value : ''));
      // The original format derives a parameter's type from its value.
      if (position === 'value' && isOriginal && keys.length === 1) return;
      if (isText(position, keys, ancestors.at(-2))) node.value = source;
    },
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

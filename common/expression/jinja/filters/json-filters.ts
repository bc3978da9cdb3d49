import { order } from '../../compare';
import { defineFunction } from '../../define-function';
import { OperationError } from '../../errors';
import type { Meter } from '../../limits';
import { textOf } from '../../show';
import { Dict, itemsOf, plainOf, type Value } from '../../values';

interface JsonStyle {
  readonly indent: number | null;
  readonly sortsKeys: boolean;
  /** Characters to write as `\uXXXX`. */
  readonly escaped: RegExp;
}

/** The output of Python's `json.dumps`. */
function dumps(value: Value, style: JsonStyle, meter: Meter): string {
  if (value === null || typeof value === 'boolean') return String(value);
  if (typeof value === 'string') {
    return JSON.stringify(value).replace(
      style.escaped,
      (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`,
    );
  }
  const write = (item: Value) => dumps(item, style, meter);
  const enclosed = (open: string, parts: readonly string[], close: string) => {
    meter.text(parts.reduce((sum, part) => sum + part.length, 0));
    if (style.indent === null || parts.length === 0) return `${open}${parts.join(', ')}${close}`;
    const lines = `\n${parts.join(',\n')}`.replaceAll('\n', `\n${' '.repeat(style.indent)}`);
    return `${open}${lines}\n${close}`;
  };
  meter.spend(1);
  if (value instanceof Dict) {
    const pairs = [...value.entries.values()];
    if (style.sortsKeys) pairs.sort(([a], [b]) => order(a, b, meter));
    const keyText = (key: Value) => write(typeof key === 'string' ? key : write(key));
    return enclosed(
      '{',
      pairs.map(([key, item]) => `${keyText(key)}: ${write(item)}`),
      '}',
    );
  }
  const items = itemsOf(value);
  return items === undefined ? textOf(plainOf(value), meter) : enclosed('[', items.map(write), ']');
}

function jsonFilter(name: string, summary: string, style: JsonStyle) {
  return defineFunction({
    name,
    group: 'basic',
    summary,
    parameters: [
      { name: 'value', kind: 'any', help: 'Any value.' },
      { name: 'indent', kind: 'integer', default: null, help: 'Spaces per level, 0 to 16.' },
    ],
    returns: 'a string',
    examples: [
      [
        `[1, None] | ${name}`,
        style.indent === null ? "'[1, null]'" : "'[\\n    1,\\n    null\\n]'",
      ],
    ],
    run({ value, indent }, { meter }) {
      if (indent !== null && (indent < 0 || indent > 16)) {
        throw new OperationError(`indent must be from 0 to 16, found ${indent}.`);
      }
      return dumps(value, { ...style, indent: indent ?? style.indent }, meter);
    },
  });
}

export const JSON_FILTERS = [
  jsonFilter('tojson', 'Serialises as HTML-safe JSON with sorted keys.', {
    indent: null,
    sortsKeys: true,
    escaped: /[^ -~]|[<>&']/g,
  }),
  jsonFilter('to_json', 'Serialises as JSON.', {
    indent: null,
    sortsKeys: false,
    escaped: /[^ -~]/g,
  }),
  jsonFilter('to_nice_json', 'Serialises as indented JSON with sorted keys.', {
    indent: 4,
    sortsKeys: true,
    escaped: /[^ -~]/g,
  }),
];

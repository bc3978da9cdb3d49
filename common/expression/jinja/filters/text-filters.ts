import { characters } from '../../code-points';
import { defineFunction, type ExpressionFunction } from '../../define-function';
import { OperationError } from '../../errors';
import { callMethod } from '../../methods/method-table';
import { formatPercent } from '../../percent-format';
import { textOf } from '../../show';
import { Dict, itemsOf, sizeOf, Tuple, type Value } from '../../values';

const value = {
  name: 'value',
  kind: 'any',
  help: 'A string, or a value to convert to one.',
} as const;

export const TEXT_FILTERS = [
  method('upper', 'Converts a string to uppercase.', "'ab'", "'AB'"),
  method('lower', 'Converts a string to lowercase.', "'AB'", "'ab'"),
  method('capitalize', 'Capitalises the first letter and lowercases the rest.', "'aB'", "'Ab'"),
  defineFunction({
    name: 'title',
    group: 'string',
    summary: 'Capitalises each word.',
    parameters: [value],
    returns: 'a string',
    examples: [["'a bc' | title", "'A Bc'"]],
    run: (given, { meter }) =>
      textOf(given.value, meter).replace(
        /([^-\s({[<])([^-\s({[<]*)/gu,
        (_, first: string, rest: string) => first.toUpperCase() + rest.toLowerCase(),
      ),
  }),
  defineFunction({
    name: 'split',
    group: 'string',
    summary: 'Splits a string at whitespace or a separator.',
    parameters: [
      value,
      { name: 'values', kind: 'any', rest: true, help: 'The separator and the maximum splits.' },
    ],
    returns: 'a list',
    examples: [["'a,b' | split(',')", "['a', 'b']"]],
    run: (given, { meter }) =>
      callMethod(given.value, 'split', { positional: given.values, named: new Map() }, meter),
  }),
  defineFunction({
    name: 'trim',
    group: 'string',
    summary: 'Strips leading and trailing whitespace, or the given characters.',
    parameters: [value, { name: 'chars', kind: 'text', default: '', help: 'For example ./' }],
    returns: 'a string',
    examples: [["' a ' | trim", "'a'"]],
    run({ value: given, chars }, { meter }) {
      const positional = chars === '' ? [] : [chars];
      return callMethod(textOf(given, meter), 'strip', { positional, named: new Map() }, meter);
    },
  }),
  defineFunction({
    name: 'replace',
    group: 'string',
    summary: 'Replaces all occurrences of a substring.',
    parameters: [
      value,
      { name: 'old', kind: 'text', help: 'The substring to replace.' },
      { name: 'new', kind: 'text', help: 'The replacement.' },
    ],
    returns: 'a string',
    examples: [["'a-b' | replace('-', '+')", "'a+b'"]],
    run(given, { meter }) {
      const positional = [given.old, given.new];
      const text = textOf(given.value, meter);
      return callMethod(text, 'replace', { positional, named: new Map() }, meter);
    },
  }),
  defineFunction({
    name: 'format',
    group: 'string',
    summary: 'Formats values like the % operator.',
    parameters: [
      value,
      { name: 'values', kind: 'any', rest: true, help: 'One value per placeholder.' },
    ],
    returns: 'a string',
    examples: [["'%s: %.1f' | format('load', 2)", "'load: 2.0'"]],
    run: ({ value: text, values }, { meter }) =>
      formatPercent(textOf(text, meter), new Tuple(values), meter),
  }),
  defineFunction({
    name: 'truncate',
    group: 'string',
    summary: 'Truncates a string and appends ... if it was shortened.',
    parameters: [
      value,
      {
        name: 'length',
        kind: 'integer',
        default: 255,
        help: 'The maximum length, including the suffix.',
      },
      {
        name: 'killwords',
        kind: 'boolean',
        default: false,
        help: 'Allow truncation within a word.',
      },
      { name: 'end', kind: 'text', default: '...', help: 'The suffix for a truncated string.' },
      { name: 'leeway', kind: 'integer', default: 5, help: 'Tolerated excess length.' },
    ],
    returns: 'a string',
    examples: [["'one two three four' | truncate(12)", "'one two...'"]],
    run({ value: given, length, killwords, end, leeway }, { meter }) {
      if (typeof given === 'object' && sizeOf(given) <= length + leeway) return given;
      const text = textOf(given, meter);
      meter.read(text.length);
      const all = characters(text);
      if (all.length <= length + leeway) return text;
      const kept = all.slice(0, Math.max(0, length - characters(end).length)).join('');
      const words = killwords ? kept : kept.replace(/ [^ ]*$/, '');
      return `${words}${end}`;
    },
  }),
  defineFunction({
    name: 'indent',
    group: 'string',
    summary: 'Indents every line except the first.',
    parameters: [
      value,
      { name: 'width', kind: 'integer', default: 4, help: 'Spaces, 0 to 100.' },
      { name: 'first', kind: 'boolean', default: false, help: 'Also indent the first line.' },
      { name: 'blank', kind: 'boolean', default: false, help: 'Also indent empty lines.' },
    ],
    returns: 'a string',
    examples: [["'a\\nb' | indent(2)", "'a\\n  b'"]],
    run({ value: given, width, first, blank }, { meter }) {
      if (width < 0 || width > 100)
        throw new OperationError(`width must be from 0 to 100, found ${width}.`);
      const text = textOf(given, meter);
      const lines = text.split(/\r\n|[\r\n]/);
      meter.text(text.length + lines.length * width);
      const space = ' '.repeat(width);
      return lines
        .map((line, at) => ((at === 0 ? first : blank || line !== '') ? space + line : line))
        .join('\n');
    },
  }),
  defineFunction({
    name: 'escape',
    group: 'string',
    summary: 'Escapes & < > and quotes for HTML.',
    parameters: [value],
    returns: 'a string',
    examples: [["'<b>' | escape", "'&lt;b&gt;'"]],
    run({ value: given }, { meter }) {
      const text = textOf(given, meter);
      meter.text(text.length * 5);
      return escapeHtml(text).replaceAll('&quot;', '&#34;');
    },
  }),
  defineFunction({
    name: 'urlencode',
    group: 'string',
    summary: 'Percent-encodes a string for use in a URL.',
    parameters: [value],
    returns: 'a string',
    examples: [["'a b/c' | urlencode", "'a%20b/c'"]],
    run({ value: given }, { meter }) {
      const encode = (part: Value) => {
        const text = textOf(part, meter);
        meter.text(text.length * 9);
        // A lone surrogate has no UTF-8 encoding.
        return encodeURIComponent(text.replace(/\p{Surrogate}/gu, '\ufffd')).replace(
          /[!'()*]/g,
          (one) => `%${one.charCodeAt(0).toString(16).toUpperCase()}`,
        );
      };
      if (itemsOf(given) !== undefined) throw new OperationError('expected a string or a dict.');
      if (!(given instanceof Dict)) return encode(given).replaceAll('%2F', '/');
      const pairs = [...given.entries.values()].map((pair) => pair.map(encode).join('='));
      return pairs.join('&').replaceAll('%20', '+');
    },
  }),
];

const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

/** For the text and the quoted attributes of HTML. */
export function escapeHtml(text: string): string {
  return text.replace(/[&<>"']/g, (character) => ENTITIES[character] ?? character);
}

function method(name: string, summary: string, from: string, to: string): ExpressionFunction {
  return defineFunction({
    name,
    group: 'string',
    summary,
    parameters: [value],
    returns: 'a string',
    examples: [[`${from} | ${name}`, to]],
    run: (given, { meter }) =>
      callMethod(textOf(given.value, meter), name, { positional: [], named: new Map() }, meter),
  });
}

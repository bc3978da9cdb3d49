import { contains, equals } from '../../compare';
import { defineFunction } from '../../define-function';
import { OperationError } from '../../errors';
import { dictOf } from '../../hash-key';
import type { Meter } from '../../limits';
import { searchablePattern } from '../../regex';
import { textOf } from '../../show';
import { isTrue, itemsOf, type List, type Value } from '../../values';
import { partOf, required } from './items';

const value = { name: 'value', kind: 'any', help: 'Any value.' } as const;
const text = { name: 'text', kind: 'text', help: 'A string.' } as const;
const list = { name: 'items', kind: 'list', help: 'A list.' } as const;
const dict = { name: 'dict', kind: 'dict', help: 'A dict.' } as const;
const pattern = {
  name: 'pattern',
  kind: 'text',
  help: 'A regular expression in RE2 syntax.',
} as const;
const header = { group: 'basic', returns: 'a value' } as const;

function textFilter(
  name: string,
  summary: string,
  [from, to]: readonly [string, string],
  run: (text: string) => string,
) {
  return defineFunction({
    ...header,
    name,
    summary,
    parameters: [text],
    examples: [[`${from} | ${name}`, to]],
    run: (given) => run(given.text),
  });
}

function setFilter(
  name: string,
  summary: string,
  result: string,
  run: (a: List, b: List, meter: Meter) => List,
) {
  return defineFunction({
    ...header,
    name,
    summary,
    parameters: [list, { ...list, name: 'other' }],
    examples: [[`[1, 2] | ${name}([2, 3])`, result]],
    run({ items, other }, { meter }) {
      const distinct: Value[] = [];
      for (const item of run(items, other, meter)) {
        if (!contains(distinct, item, meter)) distinct.push(item);
      }
      return distinct;
    },
  });
}

function flatten(items: List, meter: Meter): List {
  meter.list(items.length);
  return items.flatMap((item) => {
    if (item === null || item === 'None' || item === 'null') return [];
    const inner = itemsOf(item);
    return inner === undefined ? [item] : flatten(inner, meter);
  });
}

/** Expands the group references of a Python replacement string. */
function expand(replacement: string, groups: readonly string[]): string {
  return replacement.replace(/\\(?:([1-9]\d?)|g<(\d+)>|(.?))/gs, (whole, short, long, other) => {
    const found = other === undefined ? groups[Number(short ?? long)] : ESCAPES.get(other);
    if (found === undefined) throw new OperationError(`unsupported ${whole} in the replacement.`);
    return found;
  });
}

const ESCAPES: ReadonlyMap<string, string> = new Map([
  ['n', '\n'],
  ['t', '\t'],
  ['\\', '\\'],
]);

export const ANSIBLE_FILTERS = [
  defineFunction({
    ...header,
    name: 'bool',
    summary: 'True for yes, on, true and 1. None stays None; anything else is False.',
    parameters: [value],
    examples: [["'no' | bool", 'False']],
    run({ value: given }, { meter }) {
      if (typeof given === 'string') return /^(yes|on|true|1)$/i.test(given);
      return given === null ? null : equals(given, 1, meter);
    },
  }),
  defineFunction({
    ...header,
    name: 'ternary',
    summary: 'Chooses between two values.',
    parameters: [value, { ...value, name: 'true_val' }, { ...value, name: 'false_val' }],
    examples: [["true | ternary('on', 'off')", "'on'"]],
    run: (given) => (isTrue(given.value) ? given.true_val : given.false_val),
  }),
  defineFunction({
    ...header,
    name: 'mandatory',
    summary: 'Fails if the value is missing.',
    parameters: [value],
    examples: [['1 | mandatory', '1']],
    takesMissing: true,
    run: (given) => required(given.value),
  }),
  defineFunction({
    ...header,
    name: 'combine',
    summary: 'Merges dicts. Later values win.',
    parameters: [{ ...dict, name: 'dicts', rest: true }],
    examples: [["{'a': 1} | combine({'a': 2})", "{'a': 2}"]],
    run: ({ dicts }, { meter }) =>
      dictOf(
        dicts.flatMap(({ entries }) => [...entries.values()]),
        meter,
      ),
  }),
  defineFunction({
    ...header,
    name: 'dict2items',
    summary: 'Converts a dict to a list of key and value dicts.',
    parameters: [dict],
    examples: [["{'a': 1} | dict2items", "[{'key': 'a', 'value': 1}]"]],
    run: (given, { meter }) =>
      [...given.dict.entries.values()].map(([key, item]) =>
        dictOf(Object.entries({ key, value: item }), meter),
      ),
  }),
  defineFunction({
    ...header,
    name: 'items2dict',
    summary: 'The inverse of dict2items.',
    parameters: [list],
    examples: [["[{'key': 'a', 'value': 1}] | items2dict", "{'a': 1}"]],
    run: ({ items }, { meter }) =>
      dictOf(
        items.map((item) => [partOf(item, 'key'), partOf(item, 'value')] as const),
        meter,
      ),
  }),
  defineFunction({
    ...header,
    name: 'flatten',
    summary: 'Flattens nested lists and drops None.',
    parameters: [list],
    examples: [['[1, [2, [None]]] | flatten', '[1, 2]']],
    run: ({ items }, { meter }) => flatten(items, meter),
  }),
  defineFunction({
    ...header,
    name: 'regex_replace',
    summary: 'Replaces every match. The replacement may refer to numbered groups.',
    parameters: [value, pattern, { ...text, name: 'replacement', default: '' }],
    examples: [["'web01' | regex_replace('[0-9]+', '')", "'web'"]],
    run(given, tools) {
      const source = textOf(given.value, tools.meter);
      const compiled = searchablePattern(given.pattern, source, tools);
      let result = '';
      let at = 0;
      for (const { start, end, groups } of compiled.matches(source)) {
        result += source.slice(at, start) + expand(given.replacement, groups);
        tools.meter.text(result.length);
        tools.meter.read(compiled.size * (source.length - end));
        at = end;
      }
      return result + source.slice(at);
    },
  }),
  defineFunction({
    ...header,
    name: 'regex_search',
    summary: 'The first match, or None.',
    parameters: [text, pattern],
    examples: [["'web01' | regex_search('[0-9]+')", "'01'"]],
    run(given, tools) {
      const [first] = searchablePattern(given.pattern, given.text, tools).matches(given.text);
      return first?.groups[0] ?? null;
    },
  }),
  setFilter('union', 'The distinct items of both lists.', '[1, 2, 3]', (a, b) => [...a, ...b]),
  setFilter('intersect', 'The items in both lists.', '[2]', (a, b, meter) =>
    a.filter((item) => contains(b, item, meter)),
  ),
  setFilter('difference', 'The items not in the other list.', '[1]', (a, b, meter) =>
    a.filter((item) => !contains(b, item, meter)),
  ),
  textFilter('basename', 'The last segment of a path.', ["'/etc/motd'", "'motd'"], (path) =>
    path.slice(path.lastIndexOf('/') + 1),
  ),
  textFilter('dirname', 'The directory of a path.', ["'/etc/motd'", "'/etc'"], (path) => {
    const head = path.slice(0, path.lastIndexOf('/') + 1);
    return head.replace(/(?<=[^/])\/+$/, '');
  }),
  textFilter('quote', 'Quotes a string for a POSIX shell.', ["'a b'", `"'a b'"`], (word) =>
    /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'"'"'`)}'`,
  ),
  textFilter('b64encode', 'Encodes UTF-8 as base64.', ["'a'", "'YQ=='"], (plain) =>
    btoa(Array.from(new TextEncoder().encode(plain), (byte) => String.fromCharCode(byte)).join('')),
  ),
  textFilter('b64decode', 'Decodes base64 as UTF-8.', ["'YQ=='", "'a'"], (encoded) => {
    try {
      const bytes = Uint8Array.from(atob(encoded), (one) => one.charCodeAt(0));
      return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
    } catch {
      throw new OperationError('expected base64-encoded UTF-8.');
    }
  }),
];

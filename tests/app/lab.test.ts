import { describe, expect, test } from 'vitest';
import {
  accepted,
  completionAt,
  completionInFile,
  functionAt,
  functionSuggestions,
  pathSuggestions,
} from '@/app/_components/expression/prepare-completion';
import { readHistory, withHistoryEntry } from '@/app/(dashboard)/lab/_components/lab-history';
import { describeFunctions, FUNCTIONS } from '@/common/expression/function-table';

const functions = describeFunctions(FUNCTIONS);
const writing = (text: string) => completionAt(text, text.length);

describe('completion context', () => {
  test.each([
    ['{{collector.mem', { is: 'path', text: 'collector.mem' }],
    ['max({{coll', { is: 'path', text: 'coll' }],
    ['{{a.b}} > strin', { is: 'name', text: 'strin' }],
  ])('in %j is %j', (text, expected) => {
    expect(writing(text)).toMatchObject(expected);
  });

  test.each(['"strin', "'it\\'s strin", '{{a}} > 5 ', ''])('in %j is absent', (text) => {
    expect(writing(text)).toBeUndefined();
  });

  test('filters suggestions by the typed letters and describes functions', () => {
    expect(functionSuggestions(functions, 'strup')[0]).toMatchObject({ label: 'string_upper' });
    expect(functionSuggestions(functions, 'strup')[0]?.note).not.toBe('');
    expect(pathSuggestions(['collector.memory.free', 'collector.cpu'], 'collector.memf')).toEqual([
      { label: 'collector.memory.free', note: '' },
    ]);
  });
});

describe('in a pack file', () => {
  const inFile = (text: string) => completionInFile(text, text.length);

  test.each([
    ['summary: A\ncritical_if: "{{collector.mem', { is: 'path', text: 'collector.mem', start: 27 }],
    ['output: used {{coll', { is: 'path', text: 'coll' }],
    ['critical_if: "{{a.b}} > ma', { is: 'name', text: 'ma', start: 24, end: 26 }],
    ['rules:\n  - if: is_in', { is: 'name', text: 'is_in' }],
  ])('%j is completed as %j', (text, expected) => {
    expect(inFile(text)).toMatchObject(expected);
  });

  test.each(['summary: ma', 'critical_if: "1" ma', 'critical_if: "\'ma', ''])(
    '%j is not completed',
    (text) => {
      expect(inFile(text)).toBeUndefined();
    },
  );
});

describe('an accepted suggestion', () => {
  const taken = (text: string, caret: number, label: string) => {
    const at = completionAt(text, caret);
    if (at === undefined) throw new Error('nothing is written there');
    const next = accepted(text, at, label);
    return `${next.text.slice(0, next.caret)}|${next.text.slice(next.caret)}`;
  };

  test('closes its braces, unless they are closed already', () => {
    expect(taken('{{coll', 6, 'collector.a')).toBe('{{collector.a}}|');
    expect(taken('{{coll}} > 1', 6, 'collector.a')).toBe('{{collector.a}}| > 1');
  });

  test('opens the parenthesis of a function', () => {
    expect(taken('1 + ma', 6, 'max')).toBe('1 + max(|');
  });
});

test('the function at the caret is the one whose arguments are being edited', () => {
  const text = 'max(string_upper("a"), 1)';
  expect(functionAt(functions, text, 2)?.name).toBe('max');
  expect(functionAt(functions, text, 18)?.name).toBe('string_upper');
  expect(functionAt(functions, '1 + 2', 3)).toBeUndefined();
});

describe('expression history', () => {
  const tried = (expression: string) => ({ expression, pack: '' });

  test('is deduplicated, newest first and bounded', () => {
    const kept = withHistoryEntry([tried('a'), tried('b')], tried('b'));
    expect(kept).toEqual([tried('b'), tried('a')]);
    const many = Array.from({ length: 30 }, (_, index) => tried(String(index)));
    expect(withHistoryEntry(many, tried('new'))).toHaveLength(20);
  });

  test.each([null, '', '{', '"x"', '[1, {"expression": 2}]'])(
    'ignores the stored value %j',
    (text) => {
      expect(readHistory(text)).toEqual([]);
    },
  );
});

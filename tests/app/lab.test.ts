import { CompletionContext } from '@codemirror/autocomplete';
import { EditorState } from '@codemirror/state';
import { describe, expect, test } from 'vitest';
import { expressionCompletion } from '@/app/_components/editor/expression-language';
import {
  completionAt,
  completionInFile,
  functionAt,
} from '@/app/_components/expression/caret-context';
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

describe('completions', () => {
  const paths = async () => [{ label: 'collector.a', help: 'A value.' }];
  const source = expressionCompletion({ functions, paths }, completionAt);
  const complete = (doc: string, caret: number) =>
    source(new CompletionContext(EditorState.create({ doc }), caret, false));

  test('of a path close its braces, unless they are closed already', async () => {
    expect(await complete('{{coll', 6)).toMatchObject({
      from: 2,
      options: [{ apply: 'collector.a}}', detail: 'A value.' }],
    });
    expect((await complete('{{coll}} > 1', 6))?.options).toMatchObject([{ apply: 'collector.a' }]);
  });

  test('of a function describe it and open its parenthesis', async () => {
    const found = await complete('1 + ma', 6);
    expect(found?.from).toBe(4);
    expect(found?.options.find(({ label }) => label === 'max')).toMatchObject({
      apply: 'max(',
      detail: expect.stringMatching(/\w/),
    });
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

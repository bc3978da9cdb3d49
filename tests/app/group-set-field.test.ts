import { describe, expect, test } from 'vitest';
import {
  nameAt,
  problemOf,
  suggestionsAt,
  withName,
} from '@/app/_components/group-set/prepare-group-set';
import { countText } from '@/app/_components/group-set/use-set-count';

const groups = ['db', 'debian', 'web', 'zone::lan'].map((name) => ({ name, nodeCount: 1 }));
const offers = (text: string, caret = text.length) =>
  suggestionsAt(groups, text, caret).map(({ name }) => name);

test('empty input is valid, and an error includes its position', () => {
  expect(problemOf('  ')).toBeUndefined();
  expect(problemOf('debian & !db')).toBeUndefined();
  expect(problemOf('web db')).toEqual({
    sentence: 'column 5: expected & or | after web, found db.',
    span: { start: 4, end: 5 },
  });
});

describe('suggestions', () => {
  test('match the name at the caret, anywhere in the text', () => {
    expect(offers('web & d')).toEqual(['db', 'debian']);
    expect(offers('d & web', 1)).toEqual(['db', 'debian']);
    expect(offers('!(zl')).toEqual(['zone::lan']);
  });

  test('include everything between two names and nothing for a complete name', () => {
    expect(offers('web & ')).toHaveLength(4);
    expect(offers('web & debian')).toEqual([]);
    expect(offers('nowhere')).toEqual([]);
  });
});

test('a selected suggestion replaces only the name at the caret', () => {
  expect(withName('de & !web', 2, 'debian')).toEqual({ text: 'debian & !web', caret: 6 });
  expect(withName('web & ', 6, 'zone::lan')).toEqual({ text: 'web & zone::lan', caret: 15 });
  expect(nameAt('a & zone::lan', 8)).toEqual({ start: 4, end: 13 });
});

test('the summary shows matched and total counts and the first few names', () => {
  expect(countText({ matches: 12, nodeCount: 300, names: ['a', 'b'] })).toBe(
    'matches 12 of 300 nodes: a, b …',
  );
  expect(countText({ matches: 1, nodeCount: 1, names: ['a'] })).toBe('matches 1 of 1 node: a');
  expect(countText({ matches: 0, nodeCount: 3, names: [] })).toBe('matches 0 of 3 nodes');
});

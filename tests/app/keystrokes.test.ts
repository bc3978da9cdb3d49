import { expect, test } from 'vitest';
import { readStroke, strokeOf } from '@/app/_lib/keystrokes';

const KNOWN = ['g o', 'g n', '/', '?', 'mod+k'];
const press = { ctrlKey: false, metaKey: false, altKey: false };

test('⌘K and Ctrl+K are equivalent and case-insensitive', () => {
  expect(strokeOf({ ...press, key: 'k', metaKey: true })).toBe('mod+k');
  expect(strokeOf({ ...press, key: 'K', ctrlKey: true })).toBe('mod+k');
});

test('non-printing keys and Alt combinations are left to the browser', () => {
  expect(strokeOf({ ...press, key: 'Escape' })).toBeUndefined();
  expect(strokeOf({ ...press, key: 'o', altKey: true })).toBeUndefined();
});

test('g waits for its second key, which then runs', () => {
  const first = readStroke('', 'g', KNOWN);
  expect(first).toEqual({ pending: 'g' });
  expect(readStroke(first.pending, 'n', KNOWN)).toEqual({ run: 'g n', pending: '' });
});

test('an unmatched second key starts a new sequence', () => {
  expect(readStroke('g', '/', KNOWN)).toEqual({ run: '/', pending: '' });
  expect(readStroke('g', 'g', KNOWN)).toEqual({ pending: 'g' });
  expect(readStroke('g', 'x', KNOWN)).toEqual({ pending: '' });
});

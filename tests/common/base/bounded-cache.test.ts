import { expect, test } from 'vitest';
import { BoundedCache } from '@/common/base/bounded-cache';

test('keeps the newest entries up to its capacity', () => {
  const recent = new BoundedCache<string, number>(2);
  expect(recent.put('a', 1)).toBe(1);
  recent.put('b', 2);
  recent.put('a', 3);
  recent.put('c', 4);
  expect(['a', 'b', 'c'].map((key) => recent.get(key))).toEqual([3, undefined, 4]);
  recent.clear();
  expect(recent.get('c')).toBeUndefined();
});

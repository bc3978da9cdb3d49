import { expect, test } from 'vitest';
import { cellPaths, statusAt } from '@/app/(dashboard)/compliance/_components/matrix-cells';

test('a row has one path per state, keeps adjacent cells apart and draws failures taller', () => {
  const paths = cellPaths('1177-1');
  expect(paths.map(({ status }) => status)).toEqual(['drifted', 'compliant']);
  expect(paths[0]?.d).toBe('M3 0h18v16h-18zM27 0h18v16h-18zM123 0h18v16h-18z');
  expect(paths[1]?.d).toBe('M51 12h18v4h-18zM75 12h18v4h-18z');
  expect([statusAt('1177-1', 4), statusAt('1177-1', 5)]).toEqual([undefined, 'drifted']);
});

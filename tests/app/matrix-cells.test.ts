import { expect, test } from 'vitest';
import { cellPaths, statusAt } from '@/app/(dashboard)/compliance/_components/matrix-cells';

test('a row has one path per state, merges adjacent cells and draws failures taller', () => {
  const paths = cellPaths('1177-1');
  expect(paths.map(({ status }) => status)).toEqual(['drifted', 'compliant']);
  expect(paths[0]?.d).toBe('M0 0h8v16H0zM20 0h4v16H20z');
  expect(paths[1]?.d).toMatch(/^M8 12\.8h8v3\.2/);
  expect([statusAt('1177-1', 4), statusAt('1177-1', 5)]).toEqual([undefined, 'drifted']);
});

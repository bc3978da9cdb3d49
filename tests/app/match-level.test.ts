import { expect, test } from 'vitest';
import { findLevel, isBroader } from '@/app/_components/thresholds/match-level';
import type { ThresholdLevel, ThresholdScope } from '@/common/monitoring/threshold';

const SCOPE = { zone: '', group: '', nodeId: 'abc', mount: '/data' };

function levelAt(scope: Partial<ThresholdScope>): ThresholdLevel {
  return {
    label: '',
    scope: { ...SCOPE, ...scope },
    values: { disk_warning: 30 },
    enabled: null,
    applies: true,
    ignoredBy: [],
  };
}

test.each([{ mount: '/data/' }, { nodeId: 'H1' }, { nodeId: 'h1', mount: '/data/' }])(
  'finds the entry written as %o',
  (scope) => {
    const level = levelAt(scope);
    expect(findLevel([level], SCOPE, 'h1')).toBe(level);
  },
);

test.each([
  { mount: '' },
  { mount: '/data/a' },
  { nodeId: '' },
  { nodeId: 'h2' },
  { group: 'db' },
  { zone: 'eu' },
])('ignores the entry for %o', (scope) => {
  expect(findLevel([levelAt(scope)], SCOPE, 'h1')).toBeUndefined();
  expect(findLevel([levelAt(scope)], SCOPE)).toBeUndefined();
});

test('prefers the exact spelling, so that each duplicate can be edited', () => {
  const exact = levelAt({});
  expect(findLevel([exact, levelAt({ mount: '/data/' })], SCOPE, 'h1')).toBe(exact);
});

test('inherits from broader entries in any spelling', () => {
  expect(isBroader(levelAt({ nodeId: 'h1', mount: '' }), SCOPE, 'h1')).toBe(true);
  expect(isBroader(levelAt({ nodeId: '', mount: '/data/' }), SCOPE, 'h1')).toBe(true);
  expect(isBroader(levelAt({ nodeId: 'h2', mount: '' }), SCOPE, 'h1')).toBe(false);
});

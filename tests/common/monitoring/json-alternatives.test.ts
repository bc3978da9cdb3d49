import { expect, test } from 'vitest';
import { parseJsonAssertion } from '@/common/monitoring/json-assertion';

test.each([
  'DOWN|FAILED',
  'DOWN or FAILED',
  '(DOWN|FAILED)',
  '["FAILED", "DOWN"]',
  '"DOWN", "FAILED"',
])('status != %s excludes each value', (list) => {
  const { holds } = parseJsonAssertion(`status != ${list}`);
  expect(['DOWN', 'FAILED', list, 'UP', ['DOWN']].map(holds)).toEqual([
    false,
    false,
    false,
    true,
    true,
  ]);
});

test.each([
  ['regions != "EU,US"', 'EU', true],
  ["regions != 'EU,US'", 'EU', true],
  ['regions != EU,US', 'EU', true],
  ['regions != EU,US', 'EU,US', false],
  ['state != NOT READY', 'READY', true],
  ['grade != N/A', 'A', true],
  ['mode != read and write', 'read', true],
  ['state != ready, 3 workers', 'ready', true],
  ['regions = EU,US', 'EU', false],
  ['regions = EU,US', 'EU,US', true],
])('%s compares the whole text with %s', (assertion, value, isMet) => {
  expect(parseJsonAssertion(assertion).holds(value)).toBe(isMet);
});

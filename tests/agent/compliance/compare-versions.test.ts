import { expect, test } from 'vitest';
import { compareVersions } from '@/agent/compliance/inspection/packages/compare-versions';

/** The order of `dpkg --compare-versions`. */
test.each([
  ['1.10', '>', '1.9'],
  ['1.0~rc1', '<', '1.0'],
  ['1.0a', '>', '1.0'],
  ['1.0+b1', '>', '1.0a'],
  ['2:1.0-1', '>', '1:9.9-1'],
  ['2:1.0-1', '=', '1.0'],
  ['1.22.1-9', '=', '1.22.1'],
  ['1.22.1-9', '<', '1.22.1-10'],
  ['1.22.1-r9', '>', '1.22'],
  ['1.2-3-1', '>', '1.2'],
  ['1.20240101120000001', '>', '1.20240101120000000'],
])('%s %s %s', (found, order, wanted) => {
  expect('<=>'[Math.sign(compareVersions(found, wanted)) + 1]).toBe(order);
});

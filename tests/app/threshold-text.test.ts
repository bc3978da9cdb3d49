import { expect, test } from 'vitest';
import { parseThreshold } from '@/app/(dashboard)/checks/new/_components/threshold-text';

test.each([
  ['', 'percent', null],
  [' 90 % ', 'percent', 90],
  ['90%', 'ratio', 0.9],
  ['1GiB', 'kB', 1_048_576],
  ['1,5 gb', 'bytes', 1.5e9],
  ['10 MiB/s', 'bytes/s', 10_485_760],
  ['5m', 'seconds', 300],
  ['-1e3', 'count', -1_000],
  ['0,125', 'count', 0.125],
] as const)('the threshold %j in %s is %j', (text, unit, value) => {
  expect(parseThreshold(text, unit)).toBe(value);
});

test.each(['1GiB', '1,000', '1.2.3', '%', 'high', '1e999', '1 constructor', '0x10'])(
  '%j is not a percentage',
  (text) => {
    expect(parseThreshold(text, 'percent')).toBeNaN();
  },
);

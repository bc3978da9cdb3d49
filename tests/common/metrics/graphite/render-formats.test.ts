import { expect, test } from 'vitest';
import { toCsv } from '@/common/metrics/graphite/render-formats';
import type { TimeSeries } from '@/common/metrics/graphite/time-series';

test('a series name is not a spreadsheet formula in CSV', () => {
  const series: Partial<TimeSeries> = {
    name: '=1+1',
    startSeconds: 0,
    stepSeconds: 1,
    values: [-1],
  };
  expect(toCsv([series as TimeSeries])).toBe("'=1+1,1970-01-01 00:00:00,-1\r\n");
});

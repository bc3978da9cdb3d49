import { expect, test } from 'vitest';
import { writeExposition } from '@/common/metrics/promql/write-exposition';
import { readExposition, readSeries } from '@/packs/prometheus/exposition';

const disk = (mount: string, value: number) => ({
  series: {
    metric: 'diskusage.pct_used',
    labels: { mount, node: 'x' },
    kind: 'gauge' as const,
    help: 'Space in use,\nof all.',
  },
  value,
});

test('samples are written in the Prometheus exposition format', () => {
  const text = writeExposition([disk('/', 5), disk('/a "b"\\\n', 0.1), disk('/', 9)]);
  expect(text.split('\n').slice(0, 3)).toEqual([
    '# HELP diskusage_pct_used Space in use,\\nof all.',
    '# TYPE diskusage_pct_used gauge',
    'diskusage_pct_used{mount="/",exported_node="x"} 5',
  ]);
  const { samples, malformedCount } = readExposition(text, false);
  expect([samples.length, malformedCount]).toEqual([2, 0]);
  expect(readSeries(samples[1]?.series ?? '')?.labels[0]).toEqual(['mount', '/a "b"\\\n']);
});

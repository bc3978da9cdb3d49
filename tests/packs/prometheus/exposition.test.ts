import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { readExposition, readSeries } from '@/packs/prometheus/exposition';

const recorded = readFileSync(
  new URL('../../fixtures/services/node-exporter-1.5.txt', import.meta.url),
  'utf8',
);

test('every line of a real exporter is read', () => {
  const { samples, families, malformedCount } = readExposition(recorded, false);
  expect(malformedCount).toBe(0);
  expect(samples).toHaveLength(recorded.split('\n').filter((line) => /^[a-z]/.test(line)).length);
  expect(samples.filter(({ series }) => readSeries(series) === undefined)).toEqual([]);
  expect(families.get('node_load1')).toEqual({ type: 'gauge', help: '1m load average.' });
});

/** Examples of the two specifications. */
test.each<[string, number, number?]>([
  ['http_requests_total{method="post",code="200"} 1027 1395066363000', 1_027, 1_395_066_363_000],
  [
    'msdos_file_access_time_seconds{path="C:\\\\DIR\\\\",error="no \\"}\\n"} 1.458255915e9',
    1458255915,
  ],
  ['metric_without_timestamp_and_labels 12.47', 12.47],
  ['something_weird{problem="division by zero"} +Inf -3982045', Infinity, -3_982_045],
  ['rpc_duration_seconds { quantile = "0.01", } 3102', 3_102],
  ['empty{} NaN', Number.NaN],
])('%s', (line, value, atMs) => {
  const [sample] = readExposition(line, false).samples;
  expect(sample).toMatchObject({ value, atMs });
  expect(readSeries(sample?.series ?? '')).toBeDefined();
});

test('OpenMetrics timestamps are in seconds, and exemplars follow values', () => {
  const line = 'foo_bucket{le="0.1"} 8 1520879607.789 # {id="a}b"} 0.054 1520879607.7';
  expect(readExposition(line, true).samples).toEqual([
    { series: 'foo_bucket{le="0.1"}', value: 8, atMs: 1_520_879_607_789 },
  ]);
});

test('labels are unescaped', () => {
  expect(readSeries('a{b="x\\\\y\\"z\\n,}", c="é"}')).toEqual({
    name: 'a',
    labels: [
      ['b', 'x\\y"z\n,}'],
      ['c', 'é'],
    ],
  });
});

test.each(['a', 'a b', 'a{b="c} 1', 'a{b="c"', '1a 2', 'a 1 2 3', 'a{b="c"}', '<html>'])(
  'malformed: %s',
  (line) => {
    expect(readExposition(`${line}\nfine 1`, false)).toMatchObject({
      samples: [{ series: 'fine' }],
      malformed: [line],
      malformedCount: 1,
    });
  },
);

test('any response is parsed in linear time', async () => {
  const piece = fc.constantFrom('{', '}', '"', '\\', ',', '=', ' ', '#', 'a', '1', 'NaN', '\n');
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 60 }), (pieces) => {
      for (const { series } of readExposition(pieces.join(''), true).samples) readSeries(series);
    }),
  );
  for (const hostile of [
    'a{'.padEnd(16_000, '"'),
    'a{'.padEnd(16_000, 'b='),
    `a{b="${'\\"'.repeat(8_000)}`,
  ]) {
    expect(readExposition(`${hostile}\n`.repeat(20), false).malformedCount).toBe(20);
  }
});

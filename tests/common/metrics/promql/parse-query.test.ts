import { describe, expect, test } from 'vitest';
import { asMetricName, labelsOf } from '@/common/metrics/promql/metric-labels';
import { parseQuery } from '@/common/metrics/promql/parse-query';

const metric = { kind: 'selector', rangeMs: undefined, offsetMs: 0, at: 0 };

describe('a query', () => {
  test('is read with its matchers, ranges and offsets', () => {
    const text = 'a{b="x\\n\\"y\\"",c=~`\\d+`,"d e"!=\'\'}[1h30m] offset -5m';
    expect(parseQuery(text)).toEqual({
      ...metric,
      matchers: [
        { label: 'b', operator: '=', value: 'x\n"y"' },
        { label: 'c', operator: '=~', value: '\\d+' },
        { label: 'd e', operator: '!=', value: '' },
        { label: '__name__', operator: '=', value: 'a' },
      ],
      rangeMs: 90 * 60_000,
      offsetMs: -5 * 60_000,
    });
  });

  test.each([
    ['0x1F', 31],
    ['1e3', 1_000],
    ['2.', 2],
    ['1_000', 1_000],
    ['Inf', Number.POSITIVE_INFINITY],
    ['NaN', Number.NaN],
    ['5m', 300],
    ['-1m # a minute', -60],
    ['- 0x1F', -31],
  ])('accepts Prometheus number syntax: %s', (text, value) => {
    expect(parseQuery(text)).toEqual({ kind: 'number', value, at: 0 });
  });

  test.each([
    ['a @ 3 @ 4', 'a single offset or @ modifier'],
    ['a{b="\\."}', 'Unknown escape sequence \\.'],
    ['a[0s]', 'greater than 0'],
    ['a[1m / 0]', 'out of range'],
    ['rate(a)', 'rate: expected a metric with a range'],
    ['abs(a, 1)', 'expected abs(vector)'],
    ['topk(a)', 'expected topk(scalar, vector)'],
    ['max_over_time(a + b[5m:])', 'Expected parentheses'],
    ['a and 1', 'requires metrics on both sides'],
    ['a or on(b) group_left c', 'does not accept group_left'],
    ['a * on(b) group_left(b) c', 'cannot be in both'],
    ['info(a)', 'info is not supported'],
    ['sum(a, b, c)', 'Expected one metric'],
    ['rate(a[5m]) offset 5m', 'Expected a metric followed by a single offset'],
    ['a offset 1m [5m]', 'Expected a metric followed by a single offset'],
    ['a + 1 offset 1m', 'Expected a metric followed by a single offset'],
    ['a offset 1m offset 2m', 'Expected a metric followed by a single offset'],
    ['a + fill(0) b', 'fill(0) is not supported'],
    ['"text" + 1', 'Expected a number or a metric'],
    [`${'('.repeat(100)}a${')'.repeat(100)}`, 'nested too deeply'],
    ['a'.repeat(20_000), 'at most 16384 characters'],
  ])('%s is refused', (text, message) => {
    expect(() => parseQuery(text)).toThrow(message);
  });
});

test('names are valid for Prometheus, and the node label is reserved for the server', () => {
  expect(['cpustats.%user', 'net.recv_bytes/s', '9p.mounts', '%'].map(asMetricName)).toEqual([
    'cpustats_user',
    'net_recv_bytes_s',
    '_9p_mounts',
    '_',
  ]);
  expect(labelsOf('a.b', 'web', { node: 'x', 'c-d': '/var' })).toEqual({
    __name__: 'a_b',
    node: 'web',
    exported_node: 'x',
    c_d: '/var',
  });
});

test.each([
  ['a - b offset 1d', 'a - (b offset 1d)'],
  ['a - b offset 1d * 2', 'a - ((b offset 1d) * 2)'],
  ['-a offset 5m', '-(a offset 5m)'],
  ['a offset 1m + b # before\n offset 2m - c', '((a offset 1m) + (b offset 2m)) - c'],
])('an offset applies to the preceding selector: %s', (text, plain) => {
  const shape = (query: string) =>
    JSON.stringify(parseQuery(query), (key, value) => (key === 'at' ? undefined : value));
  expect(shape(text)).toBe(shape(plain));
});

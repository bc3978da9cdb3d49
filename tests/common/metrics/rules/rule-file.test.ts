import { expect, test } from 'vitest';
import { parseRuleFile } from '@/common/metrics/rules/rule-file';

const fileWith = (...lines: string[]) =>
  [
    'groups:',
    '- name: a',
    '  rules:',
    ...lines.map((line, index) => `  ${index ? ' ' : '-'} ${line}`),
  ].join('\n');

test('group labels, defaults and unquoted scalars are read as in Prometheus', () => {
  const text = `${fileWith('alert: Down', 'expr: 1', 'for: 1h30m', 'labels: {page: yes, tier: 01}')}\n  labels: {team: ops, tier: x}`;
  expect(parseRuleFile('a.yaml', text)).toMatchObject([
    {
      intervalMs: 60_000,
      rules: [{ query: '1', forMs: 5_400_000, labels: { team: 'ops', page: 'yes', tier: '01' } }],
    },
  ]);
  expect(parseRuleFile('a.yaml', '')).toEqual([]);
});

test.each([
  [fileWith('alert: A', 'expr: rate(up)'), /^a\.yaml:5:11: .*expected a metric with a range/],
  [fileWith('alert: A', 'expr: up[5m]'), /^a\.yaml:5:11: .*around a range/],
  [fileWith('alert: A', 'expr: up', 'for: 5 min'), /^a\.yaml:6:10: .*invalid duration/],
  [fileWith('alert: A', 'expr: up', 'lables: {}'), /^a\.yaml:6:.*lables/],
  [fileWith('alert: A', 'record: a', 'expr: up'), /either "alert" or "record"/],
  [fileWith('record: a', 'expr: up', 'for: 5m'), /not allowed in a recording rule/],
  [fileWith('alert: A', 'expr: up', 'annotations: {a: "{{ nope }}"}'), /^a\.yaml:6:.*nope/],
  ['groups: [{name: a}, {name: a}]', /duplicate group/],
  ['groups: [', /invalid YAML/],
])('invalid file %# is rejected with its position', (text, message) => {
  expect(() => parseRuleFile('a.yaml', text)).toThrow(message);
});

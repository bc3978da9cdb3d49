import { expect, test } from 'vitest';
import { asSegment, segmentsOfPath } from '@/common/metrics/graphite/metric-name';
import { parsePattern } from '@/common/metrics/graphite/metric-pattern';

test.each([
  ['*', ['', 'a', 'eth0']],
  ['eth*', ['eth', 'eth0', 'ethernet'], ['veth0']],
  ['*a*b', ['ab', 'xaxbxb'], ['ba', 'abx']],
  ['eth?', ['eth0'], ['eth', 'eth10']],
  ['cpu[0-3x]', ['cpu0', 'cpu3', 'cpux'], ['cpu4', 'cpu']],
  ['cpu[!0-3]', ['cpu4'], ['cpu0', 'cpu']],
  ['{user,sys*}_{a,b}', ['user_a', 'system_b'], ['user', 'user_c']],
  ['a+b$', ['a+b$'], ['aab$']],
])('%s matches all of %j and none of %j', (pattern, those, others = []) => {
  const [word] = parsePattern(pattern);
  expect(those.filter((text) => !word?.test(text))).toEqual([]);
  expect(others.filter((text) => word?.test(text))).toEqual([]);
});

test('literal segments are exposed for lookup', () => {
  expect(parsePattern('a{b,c}.d*').map(({ words }) => words)).toEqual([['ab', 'ac'], undefined]);
});

test('neither many stars nor many braces take long', () => {
  const [stars] = parsePattern(`${'*a'.repeat(200)}b`);
  expect(stars?.test('a'.repeat(512))).toBe(false);
  expect(() => parsePattern('{a,b}'.repeat(40))).toThrow('at most 1000 alternatives');
});

test("names use only characters that Grafana's editor accepts, and labels form one segment", () => {
  expect(asSegment('db1.example.org')).toBe('db1_example_org');
  expect(asSegment('%user')).toBe('%user');
  expect(asSegment('Küche (links)')).toBe('Küche__links_');
  expect(
    segmentsOfPath('diskusage./srv/My.disk.pct_used'.toLowerCase(), { mount: '/srv/My.disk' }),
  ).toEqual(['diskusage', '_srv_my_disk', 'pct_used']);
  expect(segmentsOfPath('net.eth0.100.bytes', { interface: 'eth0.100' })).toEqual([
    'net',
    'eth0_100',
    'bytes',
  ]);
});

import { expect, test } from 'vitest';
import { decideMembers, targetText } from '@/common/fleet/service-members';

const member = (bound: string[] | undefined, more = {}) => ({
  ...{ isUp: true, isDraining: false, health: 'passing' },
  nodeAddresses: ['192.0.2.1', '2001:db8::1', '198.51.100.1'],
  endpoints: bound?.map((address) => ({ address, port: 80 })),
  ...more,
});

const outcomes = (...candidates) =>
  decideMembers(candidates).map(
    ({ excludedBy, targets }) => excludedBy ?? targets.map(targetText).join(' '),
  );

test.each([
  [['::'], '192.0.2.1:80 [2001:db8::1]:80'],
  [['0.0.0.0'], '192.0.2.1:80'],
  [['127.0.0.1', '198.51.100.1'], '198.51.100.1:80'],
  [['172.17.0.1', '192.0.2.1'], '192.0.2.1:80'],
  [['203.0.113.9'], '203.0.113.9:80'],
  [['127.0.0.1', '::1'], 'loopback'],
  [['127.0.1.1'], 'loopback'],
  [[], 'not-listening'],
  [undefined, '192.0.2.1 2001:db8::1'],
])('a service bound to %j gives %s', (bound, expected) => {
  expect(outcomes(member(bound))).toEqual([expected]);
});

test.each([
  [{ isUp: false, health: 'failing' }, 'node-down'],
  [{ health: 'failing' }, 'failing'],
  [{ health: 'unknown' }, 'unknown'],
  [{ nodeAddresses: ['2001:db8::1'] }, 'not-listening'],
])('a member with %j is out', (facts, expected) => {
  expect(outcomes(member(['0.0.0.0'], facts))).toEqual([expected]);
});

test('a drained member serves only while no other one does', () => {
  const drained = member(['0.0.0.0'], { isDraining: true });
  expect(outcomes(drained, member(['0.0.0.0']))).toEqual(['draining', '192.0.2.1:80']);
  expect(outcomes(drained, member(['127.0.0.1']))).toEqual(['192.0.2.1:80', 'loopback']);
});

test.each([
  [['127.0.1.2'], ['127.0.1.2', '127.0.1.3'], '127.0.1.2:80'],
  [['127.0.1.2'], ['127.0.1.3'], 'loopback'],
  [['127.0.0.1'], ['127.0.0.1'], 'loopback'],
  [['::1'], ['::1'], 'loopback'],
  [['192.0.2.1', '127.0.1.1'], ['127.0.1.1'], 'loopback'],
])('a node at %j with a service bound to %j gives %s', (nodeAddresses, bound, expected) => {
  expect(outcomes(member(bound, { nodeAddresses }))).toEqual([expected]);
});

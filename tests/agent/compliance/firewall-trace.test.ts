import { expect, test } from 'vitest';
import { portOpeningOf } from '@/agent/compliance/inspection/firewalls/port-opening';
import { tracePacket } from '@/agent/compliance/inspection/firewalls/trace-packet';

test.each([
  ['meta l4proto { tcp, udp } th dport 53 accept', { protocols: ['tcp', 'udp'], ports: ['53'] }],
  ['ip6 saddr fd00::/8 tcp dport 22 accept', { sources: ['fd00::/8'], isIpv6: true }],
  ['iifname "eth1" tcp dport 22 limit rate 5/minute log accept', { isNarrower: false }],
  ['ip saddr @office tcp dport 22 accept', { sources: [], isNarrower: true }],
  ['ip saddr != 10.0.0.0/8 tcp dport 22 accept', { sources: [], isNarrower: true }],
  ['tcp dport @web accept', { ports: [] }],
])('%s opens %j', (rule, opening) => {
  expect(portOpeningOf(rule, 'inet')).toMatchObject(opening);
});

test.each(['tcp dport 22 drop', 'ct state established tcp dport 22 accept', 'tcp sport 22 accept'])(
  '%s opens no port',
  (rule) => expect(portOpeningOf(rule, 'inet')).toBeUndefined(),
);

test.each([
  // Older versions of firewalld also match the connection's state.
  ['tcp dport 22 ct state { new, untracked } accept', 'accepted'],
  ['ip saddr 10.0.0.0/8 tcp dport 22 accept', 'accepted'],
  ['ip saddr 10.1.0.0/24 tcp dport 22 accept', 'blocked'],
  ['ip saddr != 10.0.0.0/8 accept', 'blocked'],
  ['ip6 saddr ::/0 accept', 'blocked'],
  ['iifname "eth*" accept', 'accepted'],
  ['ip saddr @office accept', 'unknown'],
  ['ip daddr 192.0.2.1 tcp dport 22 accept', 'unknown'],
  ['meta mark 0x00000001 drop', 'unknown'],
  ['iifname vmap { "eth0" : accept }', 'unknown'],
  ['udp dport 22 meta mark 0x00000001 accept', 'blocked'],
])('after "goto" to %s, SSH from 10.1.0.0/16 is %s', (rule, verdict) => {
  const chains = new Map([
    ['input', ['jump zones', 'reject with icmpx admin-prohibited']],
    ['zones', ['goto zone', 'accept']],
    ['zone', [rule]],
  ]);
  const client = { source: '10.1.0.0/16', interfaceName: 'eth0', isIpv6: false };
  const packet = { protocol: 'tcp', port: 22, ...client };
  expect(tracePacket(packet, 'input', chains).verdict).toBe(verdict);
});

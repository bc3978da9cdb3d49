import type { NetworkInterfaceInfo } from 'node:os';
import { describe, expect, test } from 'vitest';
import { advertisedAddresses, listeningOf } from '@/agent/cluster/listening';

describe('listen address', () => {
  test('is loopback without a key and all interfaces with one; the port may fall back', () => {
    const usual = { port: 6_768, mayMove: true };
    expect(listeningOf({ listen: null }, false)).toEqual({ hosts: ['127.0.0.1'], ...usual });
    expect(listeningOf({ listen: null }, true)).toEqual({ hosts: ['::', '0.0.0.0'], ...usual });
  });

  test('a configured port has no fallback', () => {
    const listen = { host: '192.0.2.7', port: 7_000 };
    expect(listeningOf({ listen }, true)).toEqual({
      hosts: ['192.0.2.7'],
      port: 7_000,
      mayMove: false,
    });
    expect(listeningOf({ listen: { ...listen, port: null } }, true)).toMatchObject({
      port: 6_768,
      mayMove: true,
    });
  });
});

describe('advertised addresses', () => {
  const metadata = (address: string, internal = false): NetworkInterfaceInfo =>
    address.includes(':')
      ? { address, netmask: '', mac: '', internal, cidr: null, family: 'IPv6', scopeid: 0 }
      : { address, netmask: '', mac: '', internal, cidr: null, family: 'IPv4' };
  const interfaces = {
    lo: [metadata('127.0.0.1', true), metadata('::1', true)],
    eth0: [metadata('2001:db8::7'), metadata('192.0.2.7'), metadata('fe80::1')],
    eth1: [metadata('198.51.100.7'), metadata('169.254.0.9')],
  };

  test('are the routable host addresses when listening on all interfaces', () => {
    expect(advertisedAddresses({ advertise: null }, '[::]:7000', interfaces)).toEqual([
      '192.0.2.7:7000',
      '198.51.100.7:7000',
      '[2001:db8::7]:7000',
    ]);
    expect(advertisedAddresses({ advertise: null }, '0.0.0.0:7000', interfaces)).toEqual([
      '192.0.2.7:7000',
      '198.51.100.7:7000',
    ]);
  });

  test('never include the unspecified address, even without a network', () => {
    expect(advertisedAddresses({ advertise: null }, '[::]:7000', { lo: interfaces.lo })).toEqual([
      '127.0.0.1:7000',
    ]);
  });

  test('are limited to four', () => {
    const many = { eth0: [1, 2, 3, 4, 5, 6].map((last) => metadata(`192.0.2.${last}`)) };
    expect(advertisedAddresses({ advertise: null }, '0.0.0.0:7000', many)).toHaveLength(4);
  });

  test('use the specific listen address unless configured explicitly', () => {
    expect(advertisedAddresses({ advertise: null }, '192.0.2.7:7000', interfaces)).toEqual([
      '192.0.2.7:7000',
    ]);
    const advertise = { host: '203.0.113.9', port: null };
    expect(advertisedAddresses({ advertise }, '[::]:7000', interfaces)).toEqual([
      '203.0.113.9:7000',
    ]);
    expect(advertisedAddresses({ advertise: { ...advertise, port: 9 } }, '[::]:7000', {})).toEqual([
      '203.0.113.9:9',
    ]);
  });
});

import { expect, test } from 'vitest';
import { addressRangeError } from '@/app/_lib/address-range';
import {
  DEFAULT_JOIN_FIELDS,
  groupsError,
  tokenRequestOf,
  usesError,
  zoneError,
} from '@/app/(dashboard)/_components/add-node/join-fields';
import { arrivalsWith } from '@/app/(dashboard)/_components/add-node/prepare-arrivals';
import { clockText } from '@/app/(dashboard)/nodes/[nodeId]/_components/prepare-enrolment';
import {
  areSame,
  duplicateFacts,
  factsOf,
} from '@/app/(dashboard)/settings/enrolment/_components/host-facts-text';
import { groupName } from '@/common/fleet/desired-state';

test('a single-host token lasts an hour by default and a day at most', () => {
  expect(tokenRequestOf(DEFAULT_JOIN_FIELDS)).toEqual({
    note: '',
    expiresInMs: 3_600_000,
    usesMax: 1,
    groups: [],
    zone: '',
    addressRange: '',
    needsApproval: false,
    allow: [],
  });
  expect(tokenRequestOf({ ...DEFAULT_JOIN_FIELDS, expiry: '30d' })?.expiresInMs).toBe(
    24 * 3_600_000,
  );
  expect(tokenRequestOf({ ...DEFAULT_JOIN_FIELDS, uses: '20', expiry: '30d' })?.expiresInMs).toBe(
    30 * 24 * 3_600_000,
  );
});

test('no request is made while a field is invalid', () => {
  expect(tokenRequestOf({ ...DEFAULT_JOIN_FIELDS, uses: '0' })).toBeUndefined();
  expect(tokenRequestOf({ ...DEFAULT_JOIN_FIELDS, groups: 'Web' })).toBeUndefined();
  expect(tokenRequestOf({ ...DEFAULT_JOIN_FIELDS, addressRange: '10.0.0.0/33' })).toBeUndefined();
  expect(usesError('1.5')).toBeDefined();
  expect(zoneError('x'.repeat(65))).toBeDefined();
});

test('the dialog and the server accept the same group names', () => {
  const words = [
    'web',
    'a:b',
    '-x',
    'Ü',
    'x'.repeat(64),
    'x'.repeat(65),
    'a/b',
    '9',
    '_',
    'a.b-c_',
  ];
  for (const word of words) {
    expect([word, groupsError(word) === undefined]).toEqual([
      word,
      groupName.safeParse(word).success,
    ]);
  }
});

test('an address range is rejected only when clearly invalid', () => {
  const fine = ['', '10.0.0.7', '10.0.0.0/8', '2001:db8::/32', '::1', '::ffff:10.0.0.1'];
  const wrong = ['10.0.0', '10.0.0.256', '10.0.0.0/33', 'fe80::/129', 'example.org', '1/2/3'];
  expect(fine.map(addressRangeError)).toEqual(fine.map(() => undefined));
  expect(wrong.filter((text) => addressRangeError(text) === undefined)).toEqual([]);
});

test('an approved host replaces its pending entry', () => {
  const waiting = { kind: 'pending', nodeId: 'a', name: 'web-1' } as const;
  const here = { kind: 'enrolled', nodeId: 'a', name: 'web-1' } as const;
  const other = { kind: 'enrolled', nodeId: 'b', name: 'web-2' } as const;
  const known = arrivalsWith(arrivalsWith([], waiting), other);
  expect(arrivalsWith(known, here)).toEqual([here, other]);
});

test('a host is shown whoever approved it, and hidden once removed', () => {
  const asks = { kind: 'pending', nodeId: 'n', name: 'web-1' } as const;
  const known = arrivalsWith([], asks);
  expect(arrivalsWith(known, { ...asks, kind: 'settled' })).toEqual([
    { ...asks, kind: 'enrolled' },
  ]);
  expect(arrivalsWith(known, { ...asks, kind: 'revoked' })).toEqual([{ ...asks, kind: 'refused' }]);
  expect(arrivalsWith(known, { ...asks, kind: 'key-asked' })).toEqual(known);
  expect(arrivalsWith(known, { ...asks, kind: 'removed' })).toEqual([]);
});

test('missing host facts are labelled instead of left empty', () => {
  const facts = { os: 'Debian 12', addresses: ['10.0.0.7', 7], cpuCount: 4, kernel: { x: 1 } };
  const shown = factsOf({
    nodeId: 'n',
    hostname: 'web-1',
    address: '10.0.0.7',
    machineId: '',
    bootId: 'b',
    facts,
  });
  const value = (name: string) => shown.find((fact) => fact.name === name)?.value;
  expect(value('Machine ID')).toBe('not reported');
  expect(value('Kernel')).toBe('not reported');
  expect(value('System')).toBe('Debian 12');
  expect(value('Local addresses')).toBe('10.0.0.7');
  expect(value('Resources')).toBe('4 CPUs');
});

test('differences between hosts with a duplicate identity are highlighted on both', () => {
  const first = { hostname: 'db', address: '10.0.0.1', machineId: 'm', bootId: 'b1' };
  const second = { hostname: 'db', address: '10.0.0.2', machineId: 'm', bootId: 'b2' };
  const differing = duplicateFacts(second, [first, second]).filter(({ differs }) => differs);
  expect(differing.map(({ name }) => name)).toEqual(['Source address', 'Boot ID']);
  expect(areSame([first, second])).toBe(false);
  expect(areSame([first, { ...first }])).toBe(true);
});

test('clock skew over 30 seconds is reported with a remedy', () => {
  expect(clockText(null)).toBe('not measured yet');
  expect(clockText(-300)).toBe('in sync with the server');
  expect(clockText(12_000)).toBe('12 s ahead of the server');
  expect(clockText(-90_000)).toMatch(/^1 min 30 s behind the server\. .*NTP/);
});

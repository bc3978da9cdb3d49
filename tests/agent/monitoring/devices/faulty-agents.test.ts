import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import {
  counter64,
  type Exchange,
  type Fault,
  GEN_ERR,
  gauge,
  NO_SUCH_NAME,
  type Objects,
  TOO_BIG,
  tagged,
} from '../../../support/fake-snmp-device';
import {
  IF,
  IF_X,
  pollFake,
  port,
  ports,
  readFake,
  row,
  SENSOR,
  STORAGE,
  storage,
  summaryOf,
} from './fake-poll';

const PORTS = 12;
const DEVICE = {
  ...ports(PORTS),
  ...storage(1, '/data', [100, 97]),
  ...row(SENSOR, 7, { 1: 8, 2: 9, 3: 0, 4: 40, 5: 1 }),
};
const INDEXES = Array.from({ length: PORTS }, (_, at) => at + 1);

const when =
  (isHit: (exchange: Exchange) => boolean, reaction: number | 'drop'): Fault =>
  (exchange) =>
    isHit(exchange) ? reaction : undefined;
const over = (count: number) => (exchange: Exchange) => exchange.bindings.length > count;
const isBulk = ({ operation }: Exchange) => operation === 'bulk';
const isAtEnd = ({ bindings }: Exchange) => bindings[0][1][0] === 0x82;
/** Like a real agent, it also fails when a walk of the preceding objects reaches these. */
const reaches = (prefix: string) => (exchange: Exchange) =>
  exchange.bindings.some(([oid, [tag]]) => `${oid}.`.startsWith(`${prefix}.`) && tag < 0x80);

function dropsFirst(count: number): Fault {
  let seen = 0;
  return () => (seen++ < count ? 'drop' : undefined);
}

const byColumn: Fault = ({ asked, bindings }) =>
  asked.flatMap((_, column) => bindings.filter((_one, at) => at % asked.length === column));

const COMPLETE: Record<string, Fault> = {
  'returns tooBig above 10 values': when(over(10), TOO_BIG),
  'returns tooBig above 3 values': when(over(3), TOO_BIG),
  'returns genErr above 10 values': when(over(10), GEN_ERR),
  'drops requests above 10 values': when(over(10), 'drop'),
  'drops requests with several OIDs': when(({ asked }) => asked.length > 1, 'drop'),
  'rejects requests with several OIDs': when(({ asked }) => asked.length > 1, GEN_ERR),
  'rejects GETBULK': when(isBulk, GEN_ERR),
  'drops GETBULK': when(isBulk, 'drop'),
  'loses the first four requests': dropsFirst(4),
  'shortens responses to 3 values': ({ bindings }) => bindings.slice(0, 3),
  'returns no values for a large request': (exchange) => (over(10)(exchange) ? [] : undefined),
  'orders a response by column': byColumn,
  'ends its MIB with noSuchName': when(isAtEnd, NO_SUCH_NAME),
  'ends its MIB with noSuchObject': ({ bindings }) =>
    bindings.map(([oid, value]) => [oid, value[0] === 0x82 ? tagged(0x80) : value]),
  'returns noSuchName for absent objects': when(
    ({ bindings }) => bindings.some(([, [tag]]) => tag === 0x80 || tag === 0x81),
    NO_SUCH_NAME,
  ),
  'returns genErr for sysLocation': when(
    ({ asked }) => asked.includes('1.3.6.1.2.1.1.6.0'),
    GEN_ERR,
  ),
  'returns genErr for an unused column': when(reaches(`${IF}.10`), GEN_ERR),
  'needs 3 s for its storage table': async ({ asked }) =>
    asked.some((oid) => oid.startsWith(STORAGE)) ? sleep(3_000, undefined) : undefined,
};

describe.concurrent('an SNMP agent', { timeout: 60_000 }, () => {
  test.each(Object.entries(COMPLETE))('that %s is read completely', async (_, fault) => {
    const reading = await readFake(DEVICE, { fault });
    expect(reading.ports.map(({ name, status, counters }) => [name, status, counters[0]])).toEqual(
      INDEXES.map((index) => [`Gi${index}`, 'up', 5_000 + index]),
    );
    expect(summaryOf(reading, /./)).toEqual(['#7 ok 40', '/data critical 97']);
    expect(reading.failures ?? []).toEqual([]);
  });

  test('of version 1 is read with 32-bit counters', async () => {
    const reading = await readFake(DEVICE, { version: '1' });
    expect(reading.ports.map(({ name, bits, counters }) => [name, bits, counters[0]])).toEqual(
      INDEXES.map((index) => [`Gi${index}`, 32, 1_000 + index]),
    );
    expect(summaryOf(reading, /./)).toEqual(['#7 ok 40', '/data critical 97']);
    expect(reading.failures).toEqual([]);
  });

  const repeats: Fault = ({ bindings }) =>
    bindings.map(([oid, value]) => [oid.startsWith(SENSOR) ? `${SENSOR}.1.7` : oid, value]);

  test.each<[string, Fault | undefined, Objects?]>([
    ['genErr', when(reaches(SENSOR), GEN_ERR)],
    ['genErr in one column', when(reaches(`${SENSOR}.4`), GEN_ERR)],
    ['no response', when(({ asked }) => asked.some((oid) => oid.startsWith(SENSOR)), 'drop')],
    ['a repeated OID', repeats],
    ['a value of an unknown type', undefined, row(SENSOR, 7, { 4: tagged(0x4f, Buffer.of(1)) })],
  ])('with %s in its sensors loses only that profile', async (_, fault, objects) => {
    const reading = await readFake({ ...DEVICE, ...objects }, { fault });
    expect(reading.ports).toHaveLength(PORTS);
    expect(summaryOf(reading, /storage/)).toEqual(['/data critical 97']);
    expect(reading.failures?.map(({ id }) => id)).toEqual(['snmp.sensors']);
    expect(reading.emptyProfiles).not.toContain('snmp.sensors');
    expect(summaryOf(reading, /sensors/).join()).not.toContain(' ok ');
  });

  test.each([
    [`${IF_X}.18`, 'Gi1', 5_001],
    [`${IF_X}.6`, 'Gi1', 1_001],
    [`${IF}.9`, 'Gi1', 5_001],
    [IF_X, 'Port 1', 1_001],
  ])('with genErr in %s keeps its ports and reports the error', async (prefix, name, bytes) => {
    const reading = await readFake(DEVICE, { fault: when(reaches(prefix), GEN_ERR) });
    expect(reading.ports).toHaveLength(PORTS);
    expect([reading.ports[0].name, reading.ports[0].counters[0]]).toEqual([name, bytes]);
    expect(reading.failures).toContainEqual(expect.objectContaining({ id: 'snmp.ports' }));
  });

  test('without a readable interface keeps its profiles, and fails without any', async () => {
    const isPort = ({ asked }: Exchange) => asked.some((oid) => /^1.3.6.1.2.1.(2|31)\./.test(oid));
    const fault = when(isPort, GEN_ERR);
    const reading = await readFake(DEVICE, { fault });
    expect(summaryOf(reading, /storage/)).toEqual(['/data critical 97']);
    expect(reading.failures).toMatchObject([{ id: 'snmp.ports' }]);
    expect(await pollFake(ports(2), { fault })).toMatchObject({ outcome: 'error' });
  });

  test('that exceeds the time limit keeps what was read', async () => {
    const fault = when(({ asked }) => asked.some((oid) => oid.startsWith(STORAGE)), 'drop');
    const reading = await readFake(DEVICE, { fault, durationMs: 6_000 });
    expect(reading.ports).toHaveLength(PORTS);
    expect(reading.failures).toContainEqual(
      expect.objectContaining({ id: 'snmp.storage', error: expect.stringContaining('than 6 s') }),
    );
  });
});

const opaque = (type: number, hex: string) =>
  tagged(0x44, Buffer.of(0x9f, type, hex.length / 2), Buffer.from(hex, 'hex'));
const basic = (values: Objects) => row(IF, 1, values);
const extended = (values: Objects) => row(IF_X, 1, values);

test.each<[string, Objects, object]>([
  ['a status as text', basic({ 8: '2' }), { status: 'down' }],
  ['a UInteger32', extended({ 15: tagged(0x47, Buffer.of(71)) }), { speedMbps: 71 }],
  ['an NsapAddress', extended({ 1: tagged(0x45, Buffer.from('GE')) }), { name: 'GE' }],
  ['a counter as text', extended({ 6: '77' }), { counters: [77, 6_000, 0, 0] }],
  ['an opaque counter', extended({ 6: opaque(0x76, '0100') }), { counters: [256, 6_000, 0, 0] }],
  [
    '64-bit counters that stay zero',
    extended({ 6: counter64(0), 10: counter64(0) }),
    { bits: 32, counters: [1_001, 2_000, 0, 0] },
  ],
  ['a counter of all ones', extended({ 6: counter64(2n ** 64n - 1n) }), { bits: 32 }],
  ['only one 64-bit counter', extended({ 10: tagged(5) }), { counters: [1_001, 2_000, 0, 0] }],
  ['a high speed in bit/s', extended({ 15: gauge(1e9) }), { speedMbps: 1_000 }],
  [
    'a saturated speed',
    { ...extended({ 15: gauge(0) }), ...basic({ 5: gauge(2 ** 32 - 1) }) },
    { speedMbps: null },
  ],
])('a port with %s is read correctly', async (_, objects, expected) => {
  expect((await readFake({ ...port(1), ...objects })).ports).toMatchObject([expected]);
});

test('a port without a status is unknown, not absent', async () => {
  const { [`${IF}.8.2`]: _status, ...sparse } = ports(3);
  const reading = await readFake(sparse);
  expect(reading.ports.map(({ status }) => status)).toEqual(['up', 'unknown', 'up']);
});

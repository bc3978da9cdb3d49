import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { offlineEvaluator } from '@/agent/cli/offline-evaluator';
import { pollDevice } from '@/agent/monitoring/devices/poll-device';
import { LastGoodCache } from '@/agent/packs/last-good-cache';
import { loadPackTree } from '@/agent/packs/pack-loader';
import { packValidators } from '@/agent/runtime/pack-validators';
import { type DeviceReading, pollResult } from '@/common/monitoring/devices/device-reading';
import { snmpCredentials } from '@/common/monitoring/devices/snmp-target';
import {
  COMMUNITY,
  hasSnmpTools,
  RECORDINGS,
  type SnmpAgent,
  startSnmpd,
  startSnmpsim,
  startSwitch,
} from '../../../support/snmp-agents';

const [AUTH, PRIVACY] = ['auth-s3cret', 'privacy-s3cret'];
const IF = '1.3.6.1.2.1.2.2.1';
const IF_X = '1.3.6.1.2.1.31.1.1.1';
/** User, and its protocols for snmpd and for OpsBro. */
const USERS = [
  ['u1', 'SHA', 'AES', 'sha', 'aes'],
  ['u2', 'SHA-256', 'AES-256', 'sha256', 'aes256'],
  ['u3', 'SHA', 'AES-256-C', 'sha', 'aes256-cisco'],
  ['u4', 'MD5', 'AES', 'md5', 'aes'],
  ['u5', 'SHA-224', 'AES', 'sha224', 'aes'],
  ['u6', 'SHA-384', 'AES', 'sha384', 'aes'],
  ['u7', 'SHA-512', 'AES', 'sha512', 'aes'],
] as const;

const evaluator = offlineEvaluator();
const { packs, faults } = loadPackTree({
  places: [{ level: 'core', path: join(process.cwd(), 'packs') }],
  memory: new LastGoodCache(),
  validators: { devices: packValidators(evaluator.language).devices },
});

const v2c = (community = COMMUNITY) => ({ version: '2c', community });
const v3 = (more = {}) => ({
  ...{ version: '3', user: 'u1', authPassword: AUTH, privacyPassword: PRIVACY },
  ...more,
});

async function poll(address: string, credentials: object = v2c()) {
  const target = { address, credentials: snmpCredentials.parse(credentials) };
  return pollResult.parse(await pollDevice(target, { packs, evaluator }));
}

async function read(address: string, credentials?: object): Promise<DeviceReading> {
  const result = await poll(address, credentials);
  if (result.outcome !== 'ok') throw new Error(result.error);
  return result.reading;
}

const itemsOf = ({ profiles }: DeviceReading, id: string) =>
  profiles.find((profile) => profile.id === id)?.items;

describe.skipIf(!hasSnmpTools)('polling', () => {
  let snmpd: SnmpAgent;
  let simulator: SnmpAgent;

  beforeAll(async () => {
    const recording = (file: string) => gunzipSync(readFileSync(join(RECORDINGS, file)));
    snmpd = await startSnmpd([
      'sysName nas-1',
      'sysLocation Büro 2',
      `createUser plain SHA ${AUTH}`,
      'rouser plain auth',
      ...USERS.flatMap(([user, auth, privacy]) => [
        `createUser ${user} ${auth} ${AUTH} ${privacy} ${PRIVACY}`,
        `rouser ${user} priv`,
      ]),
    ]);
    simulator = await startSnmpsim({
      cisco: recording('cisco_16_switch.snmprec.gz'),
      linux: recording('recorded/linux-full-walk.snmprec.gz'),
      windows: recording('recorded/winxp-full-walk.snmprec.gz'),
    });
  });

  afterAll(async () => {
    await snmpd?.[Symbol.asyncDispose]();
    await simulator?.[Symbol.asyncDispose]();
  });

  test('the shipped profiles are valid', () => {
    expect(faults.filter(({ pack }) => pack === 'snmp')).toEqual([]);
  });

  test('snmpd gives the same interfaces and counters as snmpwalk', async () => {
    const before = await snmpd.walk(`${IF_X}.6`);
    const reading = await read(snmpd.address);
    const after = await snmpd.walk(`${IF_X}.6`);
    expect(reading).toMatchObject({ name: 'nas-1', location: 'Büro 2' });
    const loopback = reading.ports.find(({ index }) => index === '1');
    expect(loopback).toMatchObject({
      name: (await snmpd.walk(`${IF_X}.1`)).get('1'),
      status: 'up',
    });
    expect(loopback?.counters[0]).toBeGreaterThanOrEqual(Number(before.get('1')));
    expect(loopback?.counters[0]).toBeLessThanOrEqual(Number(after.get('1')));
    expect(itemsOf(reading, 'snmp.net-snmp-memory')?.[0]?.values[0]).toBeLessThan(100);
  });

  test.each(USERS)('SNMPv3 works as %s with %s and %s', async (user, ...protocols) => {
    const [auth, privacy] = protocols.slice(2);
    const credentials = v3({ user, authProtocol: auth, privacyProtocol: privacy });
    const { name, ports } = await read(snmpd.address, credentials);
    expect([name, ports[0]?.name]).toEqual(['nas-1', (await snmpd.walk(`${IF_X}.1`)).get('1')]);
  });

  test('SNMPv3 works without privacy', async () => {
    const credentials = v3({ user: 'plain', privacyPassword: undefined });
    expect((await read(snmpd.address, credentials)).name).toBe('nas-1');
  });

  test('every port of the recorded switch matches snmpwalk', async () => {
    const reading = await read(simulator.address, v2c('cisco'));
    const column = (oid: string) => simulator.walk(oid, 'cisco');
    const [names, oper, admin] = [
      await column(`${IF_X}.1`),
      await column(`${IF}.8`),
      await column(`${IF}.7`),
    ];
    const counters = [];
    for (const oid of [`${IF_X}.6`, `${IF_X}.10`, `${IF}.14`, `${IF}.20`])
      counters.push(await column(oid));
    expect(reading.name).toBe('Profiler3750');
    expect(reading.ports).toHaveLength(59);
    for (const { index, name, status } of reading.ports) {
      expect(name).toBe(names.get(index));
      const state = oper.get(index) === '1' ? 'up' : 'down';
      expect(status).toBe(admin.get(index) === '2' ? 'disabled' : state);
    }
    const wide = reading.ports.filter(({ bits }) => bits === 64);
    expect(wide).toHaveLength(55);
    for (const { index, counters: found } of wide)
      expect(found).toEqual(counters.map((one) => Number(one.get(index))));
    expect(itemsOf(reading, 'snmp.cisco-cpu')?.[0]?.values).toEqual([53]);
    expect(itemsOf(reading, 'snmp.cisco-memory')?.[0]?.values[0]).toBeCloseTo(51.31, 2);
  });

  test.each([
    ['linux', '/', 'snmp.net-snmp-memory'],
    ['windows', 'C:', 'snmp.memory'],
  ])('the %s recording has storage, CPU and memory', async (community, mount, memory) => {
    const reading = await read(simulator.address, v2c(community));
    const column = (at: number) => simulator.walk(`1.3.6.1.2.1.25.2.3.1.${at}`, community);
    const [index = ''] = [...(await column(3))].find(([, name]) => name.startsWith(mount)) ?? [];
    const percent =
      (100 * Number((await column(6)).get(index))) / Number((await column(5)).get(index));
    const disk = itemsOf(reading, 'snmp.storage')?.find(({ name }) => name.startsWith(mount));
    expect(disk?.values[0]).toBeCloseTo(percent, 1);
    expect(reading.profiles.map(({ id }) => id).sort()).toEqual(
      ['snmp.cpu', memory, 'snmp.storage'].sort(),
    );
    expect(reading.ports.every(({ name }) => !name.startsWith('#'))).toBe(true);
  });

  test('a UPS on battery, sensors and a full volume are evaluated', async () => {
    const sensor = (index: number, values: readonly number[]) =>
      values.map((value, at) => `1.3.6.1.2.1.99.1.1.1.${at + 1}.${index} integer ${value}`);
    await using device = await startSwitch(
      [],
      [
        ...['2.1.0 integer 3', '2.3.0 integer 4', '2.4.0 integer 11'],
        ...['4.1.0 integer 5', '4.4.1.5.1 integer 40'],
      ]
        .map((line) => `1.3.6.1.2.1.33.1.${line}`)
        .concat(
          sensor(1, [8, 9, 1, 415, 1]),
          sensor(2, [4, 8, 0, 12_050, 1]),
          sensor(3, [10, 9, 0, 0, 3]),
          sensor(4, [8, 9, 0, 0, 2]),
          '1.3.6.1.2.1.47.1.1.1.1.7.1 octet_str Inlet',
          ['2.9 object_id 1.3.6.1.2.1.25.2.1.4', '3.9 octet_str /volume1', '4.9 integer 4096']
            .concat('5.9 integer -1294967296', '6.9 integer -1354967296')
            .map((line) => `1.3.6.1.2.1.25.2.3.1.${line}`),
        ),
    );
    const reading = await read(device.address);
    expect(itemsOf(reading, 'snmp.ups-battery')).toMatchObject([
      { values: [11, 240], result: { state: 'critical', output: 'UPS battery is low' } },
    ]);
    expect(itemsOf(reading, 'snmp.ups-power')).toMatchObject([
      { result: { state: 'warning', output: 'UPS is on battery' } },
    ]);
    expect(itemsOf(reading, 'snmp.ups-load')).toMatchObject([{ result: { state: 'ok' } }]);
    expect(itemsOf(reading, 'snmp.sensors')).toMatchObject([
      { name: 'Inlet', values: [41.5, null, null, null, null], result: { state: 'ok' } },
      { name: '#2', values: [null, null, 12.05, null, null] },
      { name: '#3', values: [null, null, null, null, null], result: { state: 'warning' } },
    ]);
    expect(itemsOf(reading, 'snmp.storage')).toMatchObject([
      { name: '/volume1', values: [98, 2_940_000_000 * 4_096], result: { state: 'critical' } },
    ]);
  });

  test.concurrent.each([
    ['community', v2c('wrong-s3cret'), 'no-response', 'Check the address, the community'],
    ['user', v3({ user: 'nobody' }), 'error', 'does not know the SNMPv3 user'],
    ['password', v3({ authPassword: 'wrong-s3cret' }), 'error', 'rejected the authentication'],
    ['privacy password', v3({ privacyPassword: 'wrong-s3cret' }), 'error', 'privacy password'],
    ['security level', v3({ privacyPassword: undefined }), 'error', 'denied access'],
  ])('a wrong %s is explained without any secret', async (_, credentials, outcome, advice) => {
    const result = await poll(snmpd.address, credentials);
    expect(result).toEqual({ outcome, error: expect.stringContaining(advice) });
    expect(JSON.stringify(result)).not.toContain('s3cret');
  });

  test.concurrent.each([
    ['echoes each OID', 'The walk does not advance at 1.3.6.1.2.1.2.2.1.8:', asResponse],
    ['sends garbage', 'sent an invalid SNMP response', () => Buffer.from('0\x82\xff')],
  ])('a device that %s gives an error', async (_, text, respond) => {
    const socket = createSocket('udp4', (request, { port, address }) =>
      socket.send(respond(request), port, address),
    );
    await once(socket.bind(0, '127.0.0.1'), 'listening');
    const result = await poll(`127.0.0.1:${socket.address().port}`).finally(() => socket.close());
    expect(result).toEqual({ outcome: 'error', error: expect.stringContaining(text) });
  });
});

/** Changes the PDU type, which follows the community, to that of a response. */
function asResponse(request: Buffer): Buffer {
  request[request.indexOf(COMMUNITY) + COMMUNITY.length] = 0xa2;
  return request;
}

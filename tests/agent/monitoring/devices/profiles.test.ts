import { expect, test } from 'vitest';
import { type Objects, objectId } from '../../../support/fake-snmp-device';
import { packs, ports, readFake, row, SENSOR, STORAGE, storage, summaryOf } from './fake-poll';

const FILE_SYSTEM = '1.3.6.1.2.1.25.3.8.1';
const ENTITY = '1.3.6.1.2.1.47.1.1.1.1';
const UCD = '1.3.6.1.4.1.2021';
const UPS = '1.3.6.1.2.1.33.1';
const FULL = [5_000, 5_000];

const summary = async (objects: Objects, profile: RegExp) =>
  summaryOf(await readFake(objects), profile).join('; ');

test.each<[string, number[], number, string]>([
  ['/dev/da0s3e, mounted on: /var', [100, 97], 4, '/var critical 97'],
  ['/dev/ad0s1a: root file system, mounted on: /', [100, 10], 9, '/ ok 10'],
  ['/dev/gpt/var, mounted on: /.mount/var', FULL, 4, '/.mount/var critical 100'],
  ['/dev/md9, mounted on: /tmp', FULL, 4, '/tmp critical 100'],
  ['/dev/hd9var', [100, 97], 4, '/dev/hd9var critical 97'],
  ['/run/media/usb', [100, 91], 5, '/run/media/usb warning 91'],
  ['/mnt/nfs', [100, 20], 10, '/mnt/nfs ok 20'],
  ['/reserved', [1_000, 949], 4, '/reserved critical 94.9'],
  ['/wrapped', [500, 2_000], 4, '/wrapped unknown -'],
  ['/wrapped-to-zero', [0, 2_000], 4, '/wrapped-to-zero unknown -'],
  ['/saturated', [2 ** 31 - 1, 2 ** 31 - 1], 4, '/saturated unknown -'],
  ['/unmeasured', [-1, -1], 4, '/unmeasured unknown -'],
  ['devfs: dev file system, mounted on: /.mount/dev', FULL, 4, ''],
  ['junosprocfs, mounted on: /.mount/junosproc', FULL, 4, ''],
  ['/dev/md0.uzip, mounted on: /', FULL, 4, ''],
  ['/dev/md1, mounted on: /junos', FULL, 4, ''],
  ['/packages/mnt/a/lib, mounted on: /.mount/packages/mnt/b/lib', FULL, 4, ''],
  ['/var/dhcpd/dev, type: devfs, dev: devfs', FULL, 4, ''],
  ['/var/jail/dev', [1, 1], 4, ''],
  ['/rom', FULL, 4, ''],
  ['/dev/shm', FULL, 4, '/dev/shm critical 100'],
  ['/run', FULL, 4, '/run critical 100'],
  ['/media/cdrom0', FULL, 4, ''],
  ['/mnt/dvd', FULL, 4, ''],
  ['/cdrom', FULL, 4, ''],
  ['/tmp/.mount_app1', FULL, 4, ''],
  ['/run/live/rootfs/filesystem.squashfs', FULL, 4, ''],
  ['/media/cdrom0', [100, 97], 4, '/media/cdrom0 critical 97'],
  ['/mnt/cdrom-archive', FULL, 4, '/mnt/cdrom-archive critical 100'],
  ['/srv/dvd', FULL, 4, '/srv/dvd critical 100'],
  ['D:\\ Label:Setup', FULL, 7, ''],
])('the storage "%s" with %j blocks', async (name, blocks, type, expected) => {
  expect(await summary(storage(1, name, blocks, type), /storage/)).toBe(expected);
});

test.each<[string, number[], Objects, string]>([
  ['a read-only image', FULL, row(FILE_SYSTEM, 3, { 2: '/', 5: 2 }), ''],
  ['a read-only volume', [100, 97], row(FILE_SYSTEM, 3, { 2: '/', 5: 2 }), '/ critical 97'],
  ['a large reserve', [100, 89], row(`${UCD}.9.1`, 1, { 2: '/', 6: 400, 7: 0 }), '/ critical 100'],
  ['a wrong disk table', [100, 89], row(`${UCD}.9.1`, 1, { 2: '/', 6: 9, 7: 0 }), '/ ok 89'],
  ['numbers as text', [], row(STORAGE, 1, { 5: '100', 6: '97' }), '/ critical 97'],
])('storage with %s', async (_, blocks, more, expected) => {
  expect(await summary({ ...storage(1, '/', blocks), ...more }, /storage/)).toBe(expected);
});

test('a volume without a size is unknown, not absent', async () => {
  const { [`${STORAGE}.5.1`]: _size, ...sparse } = storage(1, '/', FULL);
  expect(await summary(sparse, /storage/)).toBe('/ unknown -');
});

const ram = (name: string, used: number) => storage(1, name, [1_000, used], 2);
const ucd = (free: number, cached: number) =>
  row(`${UCD}.4`, 0, { 5: 1_000, 6: free, 14: 100, 15: cached });

test.each<[string, Objects, string]>([
  [
    'cache rows',
    {
      ...ram('Physical memory', 900),
      ...storage(6, 'Memory buffers', [1_000, 100], 1),
      ...storage(7, 'Cached memory', [400, 400], 1),
    },
    'Physical memory - 40',
  ],
  [
    'cache rows of the type RAM',
    { ...ram('RAM', 800), ...storage(3, 'RAM (Cache)', [1_000, 500], 2) },
    'RAM - 30',
  ],
  ['both MIBs', { ...ram('Physical memory', 900), ...ucd(100, 600) }, 'Memory - 20'],
  ['more cache than memory', ucd(100, 50_000), 'Memory - -'],
  ['more used than installed', ram('RAM', 1_200), 'RAM - -'],
  ['a negative pool', row('1.3.6.1.4.1.9.9.48.1.1.1', 1, { 5: 10, 6: -1 }), 'Processor - -'],
])('memory with %s', async (_, objects, expected) => {
  expect(await summary(objects, /memory/)).toBe(expected);
});

test.each([
  [100, '100'],
  [-1, '-'],
  [255, '-'],
])('a CPU load of %d is %s', async (load, expected) => {
  const objects = {
    ...row('1.3.6.1.2.1.25.3.3.1', 1, { 2: load }),
    ...row('1.3.6.1.4.1.9.9.109.1.1.1.1', 1, { 7: load }),
  };
  expect(await summary(objects, /cpu/)).toBe(`CPU 1 - ${expected}; CPU 1 - ${expected}`);
});

test.each<[string, Objects, string]>([
  [SENSOR, {}, 'Inlet ok 41.5'],
  [SENSOR, { 4: 1e9 }, 'Inlet unknown -'],
  [SENSOR, { 4: -1_280 }, 'Inlet unknown -'],
  [SENSOR, { 4: 65_535 }, 'Inlet unknown -'],
  [SENSOR, { 2: 0 }, 'Inlet unknown -'],
  [SENSOR, { 5: 0 }, 'Inlet unknown -'],
  [SENSOR, { 5: 3 }, 'Inlet warning -'],
  ['1.3.6.1.4.1.9.9.91.1.1.1.1', {}, 'Inlet - 41.5'],
  ['1.3.6.1.4.1.9.9.91.1.1.1.1', { 5: 3 }, ''],
])('a sensor in %s with %j', async (entry, values, expected) => {
  const objects = {
    ...row(entry, 4, { 1: 8, 2: 9, 3: 1, 4: 415, 5: 1, ...values }),
    ...row(ENTITY, 4, { 2: 'Inlet', 7: '' }),
  };
  expect(await summary(objects, /sensors/)).toBe(expected);
});

function ups(values: Objects, alarms: number[] = []) {
  const all = {
    ...{ '2.1.0': 2, '2.3.0': 30, '2.4.0': 90, '4.1.0': 3, '4.4.1.5.1': 20, '7.3.0': 1 },
    '6.1.0': alarms.length,
    ...Object.fromEntries(alarms.map((id) => [`6.2.1.2.${id}`, objectId(`${UPS}.6.3.${id}`)])),
    ...values,
  };
  return readFake(
    Object.fromEntries(Object.entries(all).map(([at, one]) => [`${UPS}.${at}`, one])),
  );
}

const TESTING = { '4.1.0': 5, '7.3.0': 5 };
const CALIBRATING = { ...TESTING, '7.1.0': objectId(`${UPS}.7.7.5`) };

test.each<[string, Objects, number[], string[]]>([
  ['no alarm', {}, [], []],
  ['alarms', {}, [1, 16], ['warning: UPS reports an alarm: battery needs replacing, fan failure']],
  ['a vendor alarm', {}, [99], [`warning: UPS reports an alarm: ${UPS}.6.3.99`]],
  ['only a count', { '6.1.0': 2 }, [], ['warning: UPS reports an alarm: 2 without a description']],
  ['a power failure', { '4.1.0': 5 }, [2, 6], ['warning: UPS is on battery']],
  ['a self-test', TESTING, [2, 24], []],
  ['a failed test', { '7.3.0': 3 }, [], ['warning: UPS reports an alarm: self-test failed']],
  ['a test alarm', { '7.3.0': 3 }, [19], ['warning: UPS reports an alarm: self-test failed']],
  ['a test warning', { '7.3.0': 2 }, [], ['warning: UPS reports an alarm: self-test warning']],
  ['an aborted test', { '7.3.0': 4 }, [], []],
  ['a calibration', { ...CALIBRATING, '2.1.0': 3 }, [2, 3, 24], []],
  [
    'a low battery in a self-test',
    { ...TESTING, '2.1.0': 3 },
    [],
    ['critical: UPS battery is low'],
  ],
  [
    'a power failure in a calibration',
    { ...CALIBRATING, '2.1.0': 3, '3.3.1.3.1': 0 },
    [],
    ['critical: UPS battery is low', 'warning: UPS is on battery'],
  ],
  ['an input alarm in a self-test', TESTING, [6], ['warning: UPS is on battery']],
  [
    'a load of -1',
    { '4.4.1.5.1': -1 },
    [],
    ['unknown: UPS output 1 reports an implausible load of -1 %'],
  ],
  [
    'a load of 65535',
    { '4.4.1.5.1': 65_535 },
    [],
    ['unknown: UPS output 1 reports an implausible load of 65535 %'],
  ],
])('a UPS with %s', async (_, values, alarms, expected) => {
  const results = (await ups(values, alarms)).profiles.flatMap(({ items }) => items);
  const problems = results.filter(({ result }) => result?.state !== 'ok');
  expect(problems.map(({ result }) => `${result?.state}: ${result?.output}`)).toEqual(expected);
});

test.each([
  [-1, -1],
  [255, 0],
])('a UPS charge of %d and a runtime of %d are omitted', async (charge, minutes) => {
  const { profiles } = await ups({ '2.4.0': charge, '2.3.0': minutes });
  expect(profiles.find(({ id }) => id === 'snmp.ups-battery')?.items).toMatchObject([
    { values: [null, null], result: { state: 'ok' } },
  ]);
});

test('overrides apply to the device, its groups and its items', async () => {
  const value = [
    'storage group=paris storage_warning=40',
    'storage node=nas-1 item=/b storage_critical=45',
    'storage node=nas-1 item=/c enabled=false',
    'storage node=other storage_critical=1',
    'ports node=nas-1 item=Gi2 port_usage_warning=80',
  ];
  const [pack] = packs;
  const overrides = { ...pack.parameters[0], name: 'check_overrides', value };
  const volumes = ['/a', '/b', '/c'].map((name, at) => storage(at + 1, name, [100, 50]));
  const reading = await readFake(Object.assign(ports(2), ...volumes), {
    packs: [{ ...pack, parameters: [...pack.parameters, overrides] }],
    device: { id: 'id', name: 'nas-1', groups: ['paris'] },
  });
  expect(summaryOf(reading, /storage/)).toEqual(['/a warning 50', '/b critical 50', '/c - 50']);
  expect(reading.portThresholds).toEqual([
    { port: '', isEnabled: true, errorsPerSecond: 1, usagePercent: 0 },
    { port: 'Gi2', isEnabled: true, errorsPerSecond: 1, usagePercent: 80 },
  ]);
});

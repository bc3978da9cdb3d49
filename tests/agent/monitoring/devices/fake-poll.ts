import { offlineEvaluator } from '@/agent/cli/offline-evaluator';
import { type PollDeviceDeps, pollDevice } from '@/agent/monitoring/devices/poll-device';
import { type DeviceReading, pollResult } from '@/common/monitoring/devices/device-reading';
import { shippedPack } from '@/tests/support/pack-parameters';
import {
  counter64,
  type Fault,
  gauge,
  type Objects,
  objectId,
  startFakeDevice,
} from '../../../support/fake-snmp-device';

export const IF = '1.3.6.1.2.1.2.2.1';
export const IF_X = '1.3.6.1.2.1.31.1.1.1';
export const STORAGE = '1.3.6.1.2.1.25.2.3.1';
export const SENSOR = '1.3.6.1.2.1.99.1.1.1';

const evaluator = offlineEvaluator();
export const packs = [shippedPack('snmp')];

/** @param values by column */
export function row(entry: string, index: number, values: Objects): Objects {
  const cells = Object.entries(values).map(([at, value]) => [`${entry}.${at}.${index}`, value]);
  return Object.fromEntries(cells);
}

export function port(index: number): Objects {
  const traffic = { 6: counter64(5_000 + index), 10: counter64(6_000) };
  return {
    ...row(IF, index, { 2: `Port ${index}`, 3: 6, 5: gauge(1e9), 7: 1, 8: 1, 9: 0 }),
    ...row(IF, index, { 10: 1_000 + index, 14: 0, 16: 2_000, 20: 0 }),
    ...row(IF_X, index, { 1: `Gi${index}`, ...traffic, 15: gauge(1_000), 18: '' }),
  };
}

export const ports = (count: number): Objects =>
  Object.assign({}, ...Array.from({ length: count }, (_, at) => port(at + 1)));

/** @param type 2 is RAM, and 4 a fixed disk */
export function storage(index: number, name: string, [size, used]: number[], type = 4): Objects {
  const values = { 3: name, 4: 4_096, 5: size, 6: used };
  return row(STORAGE, index, { 2: objectId(`1.3.6.1.2.1.25.2.1.${type}`), ...values });
}

interface FakePoll extends Partial<PollDeviceDeps> {
  readonly fault?: Fault;
  readonly version?: '1' | '2c';
}

export async function pollFake(
  objects: Objects,
  { fault, version = '2c', ...deps }: FakePoll = {},
) {
  const system = { '1.3.6.1.2.1.1.2.0': objectId('1.3.6.1.4.1.9.1'), '1.3.6.1.2.1.1.5.0': 'sw' };
  await using device = await startFakeDevice({ ...system, ...objects }, fault);
  const target = { address: device.address, credentials: { version, community: 'public' } };
  return pollResult.parse(await pollDevice(target, { packs, evaluator, ...deps }));
}

export async function readFake(objects: Objects, options?: FakePoll): Promise<DeviceReading> {
  const result = await pollFake(objects, options);
  if (result.outcome !== 'ok') throw new Error(result.error);
  return result.reading;
}

/** The state and the first value of each item of a profile, such as `/var critical 97`. */
export function summaryOf({ profiles }: DeviceReading, profile: RegExp): string[] {
  return profiles
    .filter(({ id }) => profile.test(id))
    .flatMap(({ items }) => items)
    .map(({ name, result, values }) => `${name} ${result?.state ?? '-'} ${values[0] ?? '-'}`);
}

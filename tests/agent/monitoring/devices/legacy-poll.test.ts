import { expect, test } from 'vitest';
import { offlineEvaluator } from '@/agent/cli/offline-evaluator';
import { pollForOlderServer } from '@/agent/monitoring/devices/legacy-poll';
import { GEN_ERR, startFakeDevice } from '../../../support/fake-snmp-device';
import { packs, ports, SENSOR, storage } from './fake-poll';

test('an older server gets only the fields that it accepts, and a failed profile as empty', async () => {
  await using device = await startFakeDevice(
    { ...ports(1), ...storage(1, '/', [9, 1]) },
    ({ asked }) => (asked.some((oid) => oid.startsWith(SENSOR)) ? GEN_ERR : undefined),
  );
  const { reading } = await pollForOlderServer(
    { address: device.address, credentials: { version: '2c', community: 'public' } },
    { packs, evaluator: offlineEvaluator() },
  );
  const keys = (object: object) => Object.keys(object).sort().join(' ');
  expect(keys(reading)).toBe(
    'description emptyProfiles location name objectId ports profiles uptimeSeconds',
  );
  expect(reading.profiles.map(keys)).toEqual(['attempts id items level metrics path summary']);
  expect(reading.emptyProfiles).toContain('snmp.sensors');
});

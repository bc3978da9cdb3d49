import { expect, test } from 'vitest';
import ipmi from '@/packs/ipmi/collectors/ipmi';
import { parseSensors } from '@/packs/ipmi/parse-sensors';
import { hostWith } from '../../support/recorded-host';
import { watchedHost } from '../linux/watched-host';

// Written from ipmitool's event names, not recorded from a BMC. The severities are FreeIPMI's defaults.
test.each([
  ['ok', '', 'ok'],
  ['ok', 'Fully Redundant', 'ok'],
  ['ok', 'Predictive Failure Deasserted', 'ok'],
  ['ok', 'Limit Not Exceeded', 'ok'],
  ['ok', 'Presence detected, Predictive failure', 'critical'],
  ['ok', 'Correctable ECC', 'warning'],
  ['ok', 'AC out-of-range, but present', 'critical'],
  ['ok', 'Transition to Non-critical from OK', 'warning'],
  ['ok', 'Uncorrectable ECC', 'critical'],
  ['ok', 'Failure detected, Predictive failure', 'critical'],
  ['ok', 'Drive Present, Drive Fault', 'critical'],
  ['ok', 'Redundancy Lost', 'critical'],
  ['ok', 'Presence detected, Disabled', 'critical'],
  ['ok', 'Parity', 'critical'],
  ['ok', 'Fatal NMI', 'critical'],
  ['ok', 'Bus Timeout', 'critical'],
  ['ok', 'Management controller unavailable', 'critical'],
  ['ok', 'Performance Lags', 'critical'],
  ['ok', 'Hard reset', 'critical'],
  ['ok', 'Unknown Hang', 'critical'],
  ['ok', 'No bootable media', 'critical'],
  ['ok', 'System unplugged from LAN', 'critical'],
  ['ok', 'Non-Redundant: Sufficient from Redundant', 'critical'],
  ['ok', 'Log full', 'critical'],
  ['ok', 'Sensor access degraded or unavailable', 'critical'],
  ['ok', 'General Chassis intrusion', 'critical'],
  ['ok', 'Hardware incompatibility detected', 'critical'],
  ['ok', 'Power Supply Inactive', 'warning'],
  ['ok', 'Software NMI', 'warning'],
  ['ok', 'Timer expired', 'warning'],
  ['ok', 'Bus Correctable error', 'warning'],
  ['ok', 'Slot is Disabled', 'warning'],
  ['ok', 'Drive Present, Parity Check In Progress', 'ok'],
  ['ok', 'Drive Present, Rebuild In Progress', 'ok'],
  ['ok', 'S3: sleeping, processor & hw context lost, memory retained', 'ok'],
  ['ok', 'Power off/down', 'ok'],
  ['ok', 'Initiated by hard reset', 'ok'],
  ['ok', 'Device Disabled', 'ok'],
  ['lnr', '0 RPM', 'critical'],
  ['ns', 'No Reading', undefined],
])('status %s with "%s" is %s', (status, reading, state) => {
  expect(parseSensors(`Sensor | 30h | ${status} | 7.1 | ${reading}\n`, [])[0]?.state).toBe(state);
});

test('sensors with the same name stay distinct, and ignored ones are omitted', () => {
  const text = ['Temp | 0Eh', 'Temp | 0Fh', 'Fan | 30h']
    .map((id) => `${id} | ok | 3.1 | 1`)
    .join('\n');
  expect(parseSensors(text, ['Fan']).map(({ name }) => name)).toEqual(['Temp 0Eh', 'Temp 0Fh']);
});

test.each([
  ['State Asserted', 0x07, 'critical'],
  ['State Asserted', 0x0c, 'critical'],
  ['State Asserted', 0x02, 'warning'],
  ['State Asserted', 0x0d, 'ok'],
  ['State Asserted', 0xc0, 'ok'],
  ['State Asserted', undefined, 'warning'],
  ['Transition to Off Line', 0x04, 'warning'],
  ['Power cycle', 0x09, 'ok'],
  ['Power cycle', 0x23, 'critical'],
])('"%s" from sensor type %s is %s', (reading, type, state) => {
  const [sensor] = parseSensors(`A | 30h | ok | 7.1 | ${reading}`, [], new Map([['A', type]]));
  expect(sensor.state).toBe(state);
});

test('a fan that is removed is critical, and an empty socket is not', async () => {
  const { see } = watchedHost('ipmi', [ipmi]);
  const board = (fan: string) => ({
    ...hostWith({ '/dev/ipmi0': '', '/usr/bin/ipmitool': '' }),
    run: async () => ({
      is: 'ended',
      code: 0,
      stdout: `Fan | 30h | ok | 29.1 | ${fan}\nCPU2 | 31h | ok | 3.2 | Absent`,
    }),
  });
  expect(await see(board('Device Present'))).toEqual([]);
  expect(await see(board('Device Absent'))).toEqual(['sensors critical: Fan: Device Absent']);
});

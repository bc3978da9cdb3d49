import { expect, test } from 'vitest';
import { parseSensors } from '@/packs/ipmi/parse-sensors';

// Written from ipmitool's event names, not recorded from a BMC. The states are model-labelled.
test.each([
  ['ok', '', 'ok'],
  ['ok', 'Fully Redundant', 'ok'],
  ['ok', 'Predictive Failure Deasserted', 'ok'],
  ['ok', 'Limit Not Exceeded', 'ok'],
  ['ok', 'Presence detected, Predictive failure', 'warning'],
  ['ok', 'Correctable ECC', 'warning'],
  ['ok', 'AC out-of-range, but present', 'warning'],
  ['ok', 'Transition to Non-critical from OK', 'warning'],
  ['ok', 'Uncorrectable ECC', 'critical'],
  ['ok', 'Failure detected, Predictive failure', 'critical'],
  ['ok', 'Drive Present, Drive Fault', 'critical'],
  ['ok', 'Redundancy Lost', 'critical'],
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

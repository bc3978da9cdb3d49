import { afterAll, expect, test } from 'vitest';
import nut from '@/packs/nut/collectors/nut';
import { isWholeList, parseUpsNames, parseVariables } from '@/packs/nut/nut-protocol';
import { surroundings } from '../../agent/monitoring/checks/check-file';
import { packParameters, shippedPack } from '../../support/pack-parameters';
import { packVerdicts } from '../../support/pack-verdicts';
import { collectWith, hostWith } from '../../support/recorded-host';
import { smallServer } from '../../support/small-server';

const upsdHost = () => hostWith({ '/proc/7/comm': 'upsd\n' });
const list = (what: string, lines: readonly string[]) =>
  [`BEGIN LIST ${what}`, ...lines, `END LIST ${what}\n`].join('\n');

/** The variables or error code of each UPS. */
type Units = Record<string, Record<string, string> | string>;
let served: Units = {};

function respond(request: string): string {
  const [, , name = ''] = request.trim().split(' ');
  const unit = served[name];
  if (unit === undefined)
    return list(
      'UPS',
      Object.keys(served).map((one) => `UPS ${one} "Rack"`),
    );
  if (typeof unit === 'string') return `ERR ${unit}\n`;
  const lines = Object.entries(unit).map(([key, value]) => `VAR ${name} ${key} "${value}"`);
  return list(`VAR ${name}`, lines);
}

const server = await smallServer((socket) =>
  socket.once('data', (request) => socket.write(respond(String(request)))),
);
afterAll(() => server[Symbol.asyncDispose]());
const pack = shippedPack('nut');
const parameters = packParameters('nut', { port: server.port });

async function checksOf(units: Units, on = upsdHost()) {
  served = units;
  const outcome = await collectWith(parameters, nut, on);
  const json = JSON.parse(JSON.stringify({ nut: Object(outcome).data }));
  return packVerdicts(
    pack,
    surroundings(() => json),
  );
}

test.each([
  ['OL CHRG', 'power', 'ok: UPS rack is on mains power'],
  ['OB DISCHRG', 'power', 'warning: UPS rack is on battery'],
  ['OB LB', 'power', 'critical: UPS rack is on battery and the battery is low'],
  ['OL LB', 'power', 'warning: UPS rack has a low battery'],
  ['OB CAL', 'power', 'ok: UPS rack is calibrating its battery'],
  ['FSD OL', 'power', 'critical: UPS rack is shutting down its load'],
  ['OFF CAL', 'power', 'ok: UPS rack is calibrating its battery'],
  ['OB LB CAL', 'power', 'ok: UPS rack is calibrating its battery'],
  ['OL LB CAL', 'power', 'ok: UPS rack is calibrating its battery'],
  ['FSD CAL', 'power', 'critical: UPS rack is shutting down its load'],
  ['OB LB OFF', 'power', 'critical: UPS rack is on battery and the battery is low'],
  ['ALARM OL', 'alarm', 'warning: UPS rack reports an alarm: no description'],
  ['OL', 'alarm', 'ok: UPS rack reports no fault'],
  ['OL BYPASS', 'power', 'warning: UPS rack is bypassed and gives no protection'],
  ['OL RB', 'battery', 'warning: UPS rack needs a new battery'],
  ['OL OVER', 'load', 'critical: UPS rack is overloaded'],
  ['OL', 'load', 'ok: UPS rack is not overloaded'],
  ['WAIT', 'data', 'critical: UPS rack is not monitored: its status (WAIT) names no power source'],
  ['', 'data', 'critical: UPS rack is not monitored: its status (empty) names no power source'],
])('the status "%s" makes nut.%s %s', async (status, check, verdict) => {
  const checks = await checksOf({ rack: { 'ups.status': status } });
  expect(await checks.check(check)).toContain(verdict);
});

test.each([
  [
    'ALARM OL',
    'No battery installed!',
    'warning: UPS rack reports an alarm: No battery installed!',
  ],
  ['OL', 'Fan failure!', 'warning: UPS rack reports an alarm: Fan failure!'],
  [
    'ALARM OL RB',
    'Replace battery! Fan failure!',
    'warning: UPS rack reports an alarm: Fan failure!',
  ],
  ['ALARM OL RB', 'Replace battery!', 'ok: UPS rack reports no fault'],
])('the status "%s" with the alarm "%s" is %s', async (status, alarm, verdict) => {
  const checks = await checksOf({ rack: { 'ups.status': status, 'ups.alarm': alarm } });
  expect(await checks.check('alarm')).toContain(verdict);
});

test('a calibration does not hide a power failure', async () => {
  const checks = await checksOf({ rack: { 'ups.status': 'OB LB CAL', 'input.voltage': '0.0' } });
  expect(await checks.check('power')).toMatch(/^critical/);
});

test('an output is critical once it has been off for 30 seconds outside a calibration', async () => {
  const host = upsdHost();
  const startMs = host.wallMs();
  const states = [];
  const steps = { 0: 'OL OFF', 10: 'OFF CAL', 60: 'OFF', 80: 'OL OFF', 90: 'OFF', 95: 'OL' };
  for (const [seconds, status] of Object.entries(steps)) {
    host.wallMs = () => startMs + 1_000 * Number(seconds);
    const checks = await checksOf({ rack: { 'ups.status': status } }, host);
    states.push((await checks.check('power')).split(':')[0]);
  }
  expect(states.join()).toBe('ok,ok,ok,ok,critical,ok');
});

test('implausible measurements are omitted', async () => {
  const values = { 'ups.load': '65535', 'battery.charge': '255', 'battery.runtime': '-1' };
  const checks = await checksOf({ rack: { 'ups.status': 'OL', ...values } });
  expect(await checks.check('load')).toBe('ok: UPS rack is not overloaded');
  expect(await checks.check('power')).toBe('ok: UPS rack is on mains power');
});

test('a UPS with stale data does not hide the others, and is not reported as on mains', async () => {
  const checks = await checksOf({
    Desk: 'DATA-STALE',
    rack: { 'ups.status': 'OL', 'ups.load': '093.0' },
  });
  expect(await checks.groups()).toEqual(['nut']);
  expect(await checks.check('data')).toMatch(
    /^critical: UPS Desk is not monitored: its data is stale/,
  );
  expect(await checks.check('load')).toMatch(
    /^warning: UPS rack is nearly overloaded at 93 % load/,
  );
  expect(await checks.check('power')).not.toContain('Desk is on');
});

test('a server without a UPS warns', async () => {
  expect(await (await checksOf({})).check('answers')).toMatch(/^warning: upsd has no UPS/);
});

test('a host without upsd is not queried', async () => {
  const outcome = await collectWith(parameters, nut, hostWith({}));
  expect(outcome).toMatchObject({ kind: 'not-eligible' });
});

test('values are unescaped, and an incomplete or foreign response is an error', () => {
  const whole = list('VAR a', ['VAR a ups.model "Smart \\"750\\""']);
  expect(parseVariables(whole)).toEqual(new Map([['ups.model', 'Smart "750"']]));
  const truncated = whole.slice(0, whole.indexOf('END'));
  expect([whole, truncated].map((text) => isWholeList(Buffer.from(text)))).toEqual([true, false]);
  for (const text of ['', truncated, 'HTTP/1.1 400 Bad Request\r\n'])
    expect(() => parseVariables(text)).toThrow('Unexpected response of upsd to LIST VAR');
  expect(() => parseUpsNames('ERR ACCESS-DENIED\n')).toThrow('LIST UPS: ERR ACCESS-DENIED');
});

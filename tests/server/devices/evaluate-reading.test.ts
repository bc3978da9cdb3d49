import { describe, expect, test } from 'vitest';
import type { DeviceReading, PortReading } from '@/common/monitoring/devices/device-reading';
import type { DeviceMemory } from '@/server/devices/device-memory';
import { evaluateReading } from '@/server/devices/evaluate-reading';

const DAY_SECONDS = 86_400;
const WRAP = 2 ** 32;

const port = (more: Partial<PortReading> = {}): PortReading => ({
  ...{ name: 'Gi1', index: '1', alias: '', type: 6, status: 'up', speedMbps: 1_000 },
  ...{ changedSeconds: 40, bits: 64, counters: [0, 0, 0, 0], ...more },
});
const bytes = (inBytes: number, more = {}) => port({ counters: [inBytes, 0, 0, 0], ...more });
const errors = (inErrors: number) => port({ counters: [0, 0, inErrors, 0] });

/** A device whose memory passes through JSON between polls, as in the database. */
class Device {
  uptimeSeconds = 30 * DAY_SECONDS;
  emptyProfiles: string[] = [];
  more: Partial<DeviceReading> = {};
  readonly watches = new Map<string, boolean>();
  #atMs = Date.UTC(2026, 0, 1);
  #memory: DeviceMemory | null = null;

  poll(ports: PortReading[], seconds = 60, profiles: DeviceReading['profiles'] = []) {
    this.#atMs += seconds * 1_000;
    this.uptimeSeconds += seconds;
    const system = { name: 'sw', description: '', location: '', objectId: '' };
    const result = evaluateReading(
      this.#memory,
      {
        ...system,
        uptimeSeconds: this.uptimeSeconds,
        ports,
        profiles,
        emptyProfiles: this.emptyProfiles,
        ...this.more,
      },
      { atMs: this.#atMs, intervalMs: 60_000, watches: this.watches },
    );
    this.#memory = JSON.parse(JSON.stringify(result.memory));
    return { ...result, check: result.checks[0], rate: result.memory.ports[0]?.inBytes };
  }
}

describe('rates', () => {
  test.each([
    ['a growing counter', [6_000, 12_000, 18_000], 100],
    ['a 32-bit wrap', [WRAP - 9_000, WRAP - 3_000, 3_000], 100],
    ['a cleared counter', [3e9, 3e9 + 6_000, 50], null],
    ['a cleared 64-bit counter', [1e13, 1e13 + 1e10, 50], null],
    ['a counter that reads zero once', [3e9, 0, 3e9 + 6_000], null],
    ['a jump beyond the speed', [0, 6_000, 6e11], null],
    ['traffic that stays above the speed', [0, 6e10, 12e10], 1e9],
    ['a rate that no port has', [0, 1e17, 2e17], null],
  ])('%s gives its true rate or none', (_, counters, expected) => {
    const device = new Device();
    const rates = counters.map((counter) => device.poll([bytes(counter)]).rate);
    expect([rates[0], rates[2]]).toEqual([null, expected]);
  });

  test.each([
    ['a restart', 5, {}],
    ['a new index', undefined, { index: '9' }],
    ['another counter width', undefined, { bits: 32 }],
  ])('%s leaves a gap, then rates resume', (_, uptimeSeconds, more) => {
    const device = new Device();
    device.poll([bytes(0)]);
    device.uptimeSeconds = uptimeSeconds ?? device.uptimeSeconds;
    const first = device.poll([bytes(1e9, more)]);
    expect([first.rate, first.check?.state]).toEqual([null, 'ok']);
    expect(first.samples.map(({ series }) => series.metric)).not.toContain('snmp.port_in_bytes');
    expect(device.poll([bytes(1e9 + 600, more)]).rate).toBe(10);
  });

  test('a restart during a long gap is noticed although the uptime has grown', () => {
    const device = new Device();
    device.uptimeSeconds = 0;
    device.poll([bytes(0)]);
    device.uptimeSeconds = -3_000;
    expect(device.poll([bytes(1e9)], 3_600).rate).toBeNull();
  });

  test('the wrap of the uptime after 497 days is no restart', () => {
    const device = new Device();
    device.uptimeSeconds = WRAP / 100 - 90;
    device.poll([bytes(0)]);
    device.uptimeSeconds -= WRAP / 100;
    expect(device.poll([bytes(600)]).rate).toBeCloseTo(10);
  });

  test('an extra poll does not compute a rate over a few seconds', () => {
    const device = new Device();
    device.poll([bytes(0)]);
    device.poll([bytes(600)]);
    expect(device.poll([bytes(1_100)], 2).rate).toBe(10);
    expect(device.poll([bytes(1_200)], 58).rate).toBe(10);
  });
});

describe('ports', () => {
  test.each([
    [{ status: 'down', alias: 'uplink' }, 'critical', 'port Gi1 (uplink) is down'],
    [{ status: 'disabled' }, 'warning', 'port Gi1 is disabled'],
    [{ status: 'unknown' }, 'unknown', 'port Gi1 has an unknown status'],
    [{ speedMbps: 100 }, 'warning', 'port Gi1 runs at 100 Mbit/s instead of 1 Gbit/s'],
    [{ name: 'Gi2', changedSeconds: 1e9 }, 'critical', 'port Gi1 is no longer present'],
  ] as const)('a watched port alerts on %o and recovers', (change, state, output) => {
    const device = new Device();
    device.poll([port()]);
    device.poll([port(change)]);
    expect(device.poll([port(change)]).check?.items).toMatchObject([
      { name: 'Gi1', state, output },
    ]);
    expect(device.poll([port()]).check?.state).toBe('ok');
  });

  test('a desk port that comes and goes never alerts, even after a long weekend', () => {
    const device = new Device();
    for (const seconds of [60, DAY_SECONDS, 4 * DAY_SECONDS, 60]) {
      const up = port({ changedSeconds: device.uptimeSeconds });
      for (const step of [device.poll([up]), device.poll([up], seconds)])
        expect(step.check?.items).toEqual([]);
      expect(device.poll([port({ status: 'down' })]).check).toMatchObject({
        state: 'ok',
        items: [],
      });
    }
  });

  test('a port becomes watched after a week without a change, also between polls', () => {
    const device = new Device();
    const ports = (bounced: number) => [
      port({ changedSeconds: 1e9 }),
      port({ name: 'Gi2', changedSeconds: 1e9 + bounced }),
    ];
    device.poll(ports(0));
    device.poll(ports(1), 4 * DAY_SECONDS);
    expect(device.poll(ports(1), 4 * DAY_SECONDS).check?.items).toMatchObject([{ name: 'Gi1' }]);
  });

  test("loopback and container ports are not watched, and an operator's choice wins", () => {
    const device = new Device();
    device.watches.set('Gi1', false).set('Gi2', true);
    const ports = [
      port(),
      port({ name: 'Gi2', status: 'down' }),
      port({ name: 'lo', type: 24 }),
      port({ name: 'veth0a1b2c3' }),
    ];
    expect(device.poll(ports).check?.items).toMatchObject([{ name: 'Gi2', state: 'critical' }]);
  });

  test('swapped indexes do not move a problem to another port', () => {
    const device = new Device();
    device.poll([port(), port({ name: 'Gi2', index: '2', status: 'down' })]);
    const swapped = device.poll([port({ name: 'Gi2', status: 'down' }), port({ index: '2' })]);
    expect([swapped.check?.state, swapped.checkEvents]).toEqual(['ok', []]);
  });

  test('after a restart, ports get five minutes to come up', () => {
    const device = new Device();
    device.poll([port()]);
    device.uptimeSeconds = 0;
    const states = Array.from({ length: 6 }, () => device.poll([port({ status: 'down' })]).check);
    expect(states.map((check) => check?.state).join()).toBe('ok,ok,ok,ok,ok,critical');
    expect(states[0]?.soft?.state).toBe('critical');
  });

  test('errors alert on the second poll, and a gap in the rate is no recovery', () => {
    const device = new Device();
    const states = [0, 600, 1_200, 5, 5].map((count) => device.poll([errors(count)]).check?.state);
    expect(states.join()).toBe('ok,ok,warning,warning,ok');
  });

  test('unwatching a failed port removes its item without a recovery', () => {
    const device = new Device();
    device.poll([port()]);
    device.poll([port({ status: 'down' })]);
    device.watches.set('Gi1', false);
    const { check, checkEvents } = device.poll([port({ status: 'down' })]);
    expect(check?.items).toEqual([]);
    expect(checkEvents[0]).toMatchObject({ item: 'Gi1', from: 'critical', to: 'pending' });
  });
});

test.each([
  ['whose data disappears is unknown, not OK, until it is removed', ['snmp.ups'], 20],
  ['that is disabled is removed at once', [], 0],
])('a profile %s', (_, emptyProfiles, polls) => {
  const device = new Device();
  device.emptyProfiles = emptyProfiles;
  const result = { state: 'warning', output: 'UPS is on battery', holds: false } as const;
  const profile = { id: 'snmp.ups', level: 'core', path: '', summary: '', attempts: 1 } as const;
  device.poll([], 60, [{ ...profile, metrics: [], items: [{ name: 'UPS', values: [], result }] }]);
  const states = Array.from({ length: polls + 1 }, () => device.poll([]).check?.state);
  expect(states).toEqual([...Array(polls).fill('unknown'), undefined]);
});

const failure = (id: string) =>
  ({ id, level: 'core', path: '', summary: '', error: 'genErr' }) as const;
const statesOf = ({ check }: ReturnType<Device['poll']>) =>
  Object.fromEntries(check?.items?.map(({ name, state }) => [name, state]) ?? []);

test('a failing profile is unknown and keeps its problems for as long as it fails', () => {
  const device = new Device();
  const volumes = (states: Record<string, 'ok' | 'critical'>) => {
    const { error: _error, ...profile } = failure('snmp.storage');
    const items = Object.entries(states).map(([name, state]) => {
      return { name, values: [], result: { state, output: name, holds: false } };
    });
    return [{ ...profile, attempts: 1, metrics: [], items }];
  };
  device.poll([], 60, volumes({ '/': 'ok', '/full': 'critical' }));
  device.more = { failures: [failure('snmp.storage')] };
  const polls = Array.from({ length: 30 }, () => device.poll([]));
  expect(statesOf(polls[0])).toMatchObject({ '/': 'ok', '/full': 'critical' });
  expect(statesOf(polls[29])).toEqual({
    '/': 'unknown',
    '/full': 'critical',
    'SNMP table': 'unknown',
  });
  const events = polls.flatMap(({ checkEvents }) => checkEvents);
  expect(events.filter(({ item }) => item === '/full')).toEqual([]);
  device.more = {};
  const recovered = device.poll([], 60, volumes({ '/': 'ok', '/full': 'ok' }));
  expect(statesOf(recovered)).toEqual({ '/': 'ok', '/full': 'ok' });
});

describe('partly read ports', () => {
  const PARTIAL = { failures: [failure('snmp.ports')] };
  const second = (more = {}) => port({ name: 'Gi2', index: '2', ...more });

  test('are unknown instead of missing, and a down port stays critical', () => {
    const device = new Device();
    device.poll([port(), second()]);
    device.poll([port(), second({ status: 'down' })]);
    device.more = PARTIAL;
    device.poll([]);
    expect(statesOf(device.poll([]))).toMatchObject({ Gi1: 'unknown', Gi2: 'critical' });
  });

  test.each([
    ['keep their names', ['Gi1', 'Port 1']],
    ['get their names later', ['Port 1', 'Gi1']],
  ])('%s without an alert', (_, names) => {
    const device = new Device();
    const polls = names.map((name) => {
      device.more = name === 'Gi1' ? {} : PARTIAL;
      return device.poll([port({ name })]);
    });
    expect(statesOf(polls[1])).toEqual({ Gi1: 'ok' });
  });
});

test('a corrected speed is not a slowdown', () => {
  const device = new Device();
  const states = [1e8, 100, 100].map(
    (speedMbps) => device.poll([port({ speedMbps })]).check?.state,
  );
  expect(states.join()).toBe('ok,ok,ok');
});

test('a port has its own thresholds', () => {
  const device = new Device();
  const all = { port: '', isEnabled: true, errorsPerSecond: 50, usagePercent: 0 };
  const own = [
    { port: 'gi2', usagePercent: 80 },
    { port: 'Gi3', isEnabled: false },
  ];
  device.more = { portThresholds: [all, ...own.map((one) => ({ ...all, ...one }))] };
  const poll = (minute: number) => {
    const counters: PortReading['counters'] = [minute * 6.75e9, 0, minute * 600, 0];
    return device.poll(
      ['1', '2', '3'].map((index) => port({ name: `Gi${index}`, index, counters })),
    );
  };
  expect([0, 1, 2].map(poll)[2].check?.items).toMatchObject([
    { state: 'warning', output: 'port Gi2 is at 90 % of its speed' },
    { name: 'Gi1', state: 'ok' },
  ]);
});

import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import type { BacktestRequest } from '@/common/alerting/alert-query';
import type { CheckState } from '@/common/base/check-state';
import { addCheckEvents } from '@/server/monitoring/checks/check-event-store';
import { startTestServer, viewer } from '../../../support/test-server';
import { AlertRig } from '../alert-rig';
import { measure, tellCheck } from '../stored-history';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

let rig: AlertRig;
beforeAll(async () => {
  rig = await AlertRig.start();
});
afterAll(() => rig[Symbol.asyncDispose](), 60_000);

let nowMs: number;
beforeEach(async () => {
  await rig.reset();
  await rig.addNodes('db-1', 'db-2');
  await rig.addChannel('ops');
  await rig.route('ops');
  nowMs = rig.clock.wallMs();
});

async function backtest(request: Partial<BacktestRequest> & Pick<BacktestRequest, 'check'>) {
  await using server = await startTestServer({ database: rig.database, clock: rig.clock });
  return await server.as(viewer).alerts.backtest({ days: 1, ...request });
}

/** Stores the events that the agent reported at the time. */
async function happened(
  nodeId: string,
  check: string,
  changes: readonly (readonly [atMs: number, to: CheckState])[],
) {
  let from: CheckState = 'ok';
  for (const [atMs, to] of changes) {
    const event = { kind: 'state', check, atMs, from, to, output: to } as const;
    await addCheckEvents(rig.database, [{ nodeId, events: [event] }]);
    from = to;
  }
  await rig.check(nodeId, check, from);
  await tellCheck(rig.database, nodeId, check);
}

/** Memory in use: an hour at 93 %, ten minutes at 98 %, half a minute at 99 %; else 50 %. */
function used(atMs: number): number {
  const agoMs = nowMs - atMs;
  if (agoMs > 9 * HOUR && agoMs <= 10 * HOUR) return 93;
  if (agoMs > 5 * HOUR && agoMs <= 5 * HOUR + 10 * MINUTE) return 98;
  if (agoMs > 3 * HOUR && agoMs <= 3 * HOUR + MINUTE / 2) return 99;
  return 50;
}

async function memoryOfADay() {
  await happened('db-1', 'linux.memory', [
    [nowMs - 10 * HOUR + MINUTE, 'warning'],
    [nowMs - 9 * HOUR, 'ok'],
    [nowMs - 5 * HOUR - 9 * MINUTE, 'critical'],
    [nowMs - 5 * HOUR, 'ok'],
  ]);
  const series = [{ path: 'memory.phys_used', valueAt: used }];
  const span = { fromMs: nowMs - DAY, untilMs: nowMs, everyMs: 10_000 };
  await measure(rig, { nodeId: 'db-1', ...span, series });
}

test('a built-in check is backtested with new values and compared with its history', async () => {
  await memoryOfADay();
  const check = 'linux.memory';
  const asItWas = await backtest({ check });
  expect(asItWas).toMatchObject({ nodes: 1, would: null, notes: [] });
  expect(asItWas.was).toMatchObject({
    problems: 2,
    nodes: [{ id: 'db-1', problems: 2 }],
    messages: [{ channel: 'ops', messages: 4 }],
  });
  // An hour is a twenty-fourth of the strip.
  const { ticks } = asItWas.was;
  const warned = ticks.filter((tick) => tick === 'warning').length;
  expect(Math.abs(warned - ticks.length / 24)).toBeLessThanOrEqual(2);

  const quieter = await backtest({ check, parameters: { memory_warning: 95 } });
  expect(quieter.notes).toEqual([]);
  expect(quieter.was.problems).toBe(2);
  expect(quieter.would).toMatchObject({
    problems: 1,
    rows: [{ severity: 'critical', nodeName: 'db-1' }],
    messages: [{ channel: 'ops', messages: 2 }],
  });
  // Three bad results in a row: a minute after the first.
  const [row] = quieter.would?.rows ?? [];
  expect((row?.startMs ?? 0) - (nowMs - 5 * HOUR - 10 * MINUTE)).toBeLessThanOrEqual(70_000);
  expect(Math.abs((row?.endMs ?? 0) - (nowMs - 5 * HOUR))).toBeLessThanOrEqual(30_000);

  const louder = await backtest({ check, parameters: { memory_warning: 40 } });
  expect(louder.would).toMatchObject({
    problems: 1,
    rows: [{ severity: 'critical', endMs: null }],
  });
});

test('a fact is not taken for a value that the node lacks', async () => {
  await memoryOfADay();
  const status = { status: {}, state: 'ok', statusAt: new Date(nowMs) };
  await rig.database.prisma.nodeCollector.create({
    data: { nodeId: 'db-1', collector: 'memory', facts: { swap_used: 'full' }, ...status },
  });
  const { notes } = await backtest({ check: 'linux.memory', parameters: { memory_warning: 95 } });
  expect(notes).toEqual([expect.stringContaining('memory.swap_used is not stored as a number')]);
});

test('longer and shorter pending durations can be backtested', async () => {
  await memoryOfADay();
  const check = 'linux.memory';
  const longer = await backtest({ check, forMs: 30 * MINUTE });
  expect(longer.would).toMatchObject({ problems: 1, rows: [{ severity: 'warning' }] });
  const parameters = { memory_warning: 95 };
  expect((await backtest({ check, parameters, forMs: 30 * MINUTE })).would?.problems).toBe(0);
});

test('a check over several series and collectors is evaluated as on its node', async () => {
  await happened('db-1', 'linux.disks', []);
  await happened('db-2', 'linux.load-average', []);
  const span = { fromMs: nowMs - DAY, untilMs: nowMs, everyMs: MINUTE };
  const full = (atMs: number) => (nowMs - atMs < 2 * HOUR ? 80 : 20);
  const mounts = ['/', '/mnt/a.b'].map((mount, index) => ({
    path: `diskusage.${mount}.pct_used`,
    labels: { mount },
    valueAt: index === 0 ? () => 10 : full,
  }));
  await measure(rig, { nodeId: 'db-1', ...span, series: mounts });
  const load = [
    { path: 'loadaverage.load5', valueAt: (atMs: number) => (nowMs - atMs < HOUR ? 6 : 1) },
    { path: 'system.cpu_count', valueAt: () => 4 },
  ];
  await measure(rig, { nodeId: 'db-2', ...span, series: load });

  const disks = await backtest({ check: 'linux.disks', parameters: { disk_warning: 75 } });
  expect(disks).toMatchObject({ was: { problems: 0 }, would: { problems: 1 } });
  const ofMount = (mount: string) =>
    backtest({ check: 'linux.disks', mount, parameters: { disk_warning: 75 } });
  expect((await ofMount('/')).would?.problems).toBe(0);
  expect((await ofMount('/mnt/a.b')).would?.problems).toBe(1);
  expect((await ofMount('/absent')).would).toBeNull();
  const loads = { check: 'linux.load-average', parameters: { load_warning: 1.5 } };
  expect((await backtest(loads)).would).toMatchObject({ problems: 1 });
  const calm = { check: 'linux.load-average', parameters: { load_warning: 1.6 } };
  expect((await backtest(calm)).would).toMatchObject({ problems: 0 });
});

test('missing data is named instead of producing a result', async () => {
  await happened('db-1', 'linux.memory', [
    [nowMs - 2 * HOUR, 'critical'],
    [nowMs - HOUR, 'ok'],
  ]);
  const parameters = { memory_warning: 95 };
  const untold = await backtest({ check: 'linux.memory', parameters });
  expect(untold).toMatchObject({ was: { problems: 1 }, would: null });
  expect(untold.notes).toEqual([
    'cannot backtest 1 node: collector.memory.phys_used is not stored as a number',
  ]);
  // The duration is still known.
  const longer = await backtest({ check: 'linux.memory', forMs: 2 * HOUR });
  expect(longer).toMatchObject({ would: { problems: 0 }, notes: [] });
});

test('older periods use hourly values, which the result notes', async () => {
  await memoryOfADay();
  rig.clock.freeze(8 * DAY);
  const request = { check: 'linux.memory', days: 14, parameters: { memory_warning: 92 } };
  const { would, notes } = await backtest(request);
  expect(would).toMatchObject({ problems: 1, rows: [{ severity: 'warning' }] });
  expect(notes).toEqual([expect.stringContaining('stored as hourly means')]);
});

test('an invalid parameter value is rejected with a readable error', async () => {
  await memoryOfADay();
  const check = 'linux.memory';
  await expect(backtest({ check, parameters: { memory_warning: true } })).rejects.toThrow(
    'memory_warning: expected a number',
  );
  await expect(backtest({ check, parameters: { memory_wraning: 1 } })).rejects.toThrow(
    'has no parameter memory_wraning',
  );
});

test('a backtest reports that its samples cover only part of the period', async () => {
  await memoryOfADay();
  const request = { check: 'linux.memory', days: 5, parameters: { memory_warning: 95 } };
  expect((await backtest(request)).notes).toEqual([
    expect.stringMatching(/^Samples cover only the last (1 d|2[34] h)/),
  ]);
});

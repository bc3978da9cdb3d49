import { createServer } from 'node:http';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { alertRoute } from '@/common/alerting/alert-route';
import { monitorDefinition } from '@/common/monitoring/monitor';
import { saveRoute } from '@/server/alerting/route-store';
import { createHeartbeatHandler } from '@/server/api/http/heartbeat-handler';
import { MonitorJob } from '@/server/monitors/monitor-job';
import { createMonitorService } from '@/server/monitors/monitor-service';
import { findMonitorSpans, findMonitors } from '@/server/monitors/monitor-store';
import { findRecentProbes } from '@/server/monitors/recent-probe-store';
import { HELD } from '@/server/platform/jobs/claims';
import { smallServer } from '../../support/small-server';
import { quietLog } from '../../support/test-database';
import { AlertRig } from '../alerting/alert-rig';

const definition = monitorDefinition.parse({ type: 'heartbeat', period: '1d' });
const deployed = { list: async () => [{ name: 'job', sha256: '', definition, error: '' }] };
let rig: AlertRig;
let job: MonitorJob;
const deps = () =>
  ({ ...rig, deployed, claim: HELD, log: quietLog, wake: () => job.wake() }) as never;

beforeAll(async () => {
  rig = await AlertRig.start();
}, 120_000);
beforeEach(async () => {
  await rig.reset();
  await rig.addChannel('ops');
  job = new MonitorJob(deps());
  await job.wake();
});
afterEach(() => job.stop());
afterAll(() => rig[Symbol.asyncDispose]());

/** @param requests what follows the token, with an optional body */
async function report(...requests: (string | readonly [string, string | FormData])[]) {
  const site = createServer(
    createHeartbeatHandler({ monitors: createMonitorService(deps()) } as never),
  );
  await using server = await smallServer((socket) => site.emit('connection', socket));
  const token = (await findMonitors(rig.database)).get('job')?.token;
  for (const request of requests) {
    const [suffix, body] = typeof request === 'string' ? [request] : request;
    rig.clock.freeze(10);
    const response = await fetch(
      `http://127.0.0.1:${server.port}/api/heartbeat/${token}${suffix}`,
      body === undefined ? {} : { method: 'POST', body },
    );
    expect(await response.text()).toBe('OK\n');
  }
}

async function pass(seconds: number) {
  for (let passed = 0; passed < seconds; passed += 5) {
    await job.wake();
    await rig.look();
    rig.clock.freeze(5_000);
  }
}

async function restart() {
  await job.stop();
  rig.clock.freeze(600_000);
  job = new MonitorJob(deps());
  await rig.restart();
}

const states = async () =>
  (await findMonitorSpans(rig.database, ['job'])).get('job')?.map(({ state }) => state);
const notified = () => rig.receiver.messages.map(({ kind }) => kind);

test.each(['/256', '/1603', '/-1', '/3221225477', '/0xC0000005', '/FAIL', '/False'])(
  '%s reports a failure',
  async (suffix) => {
    await report(suffix);
    await job.wake();
    expect(await states()).toEqual(['pending', 'critical']);
  },
);

const recent = async () => (await findRecentProbes(rig.database, ['job'])).get('job') ?? [];

test('each heartbeat is one recent probe, and waiting or running is none', async () => {
  await report('/log', '/start');
  await pass(70);
  expect(await recent()).toEqual([]);
  await report('', '', '/fail', '/0');
  await pass(70);
  expect((await recent()).map(({ state, latencyMs }) => [state, latencyMs])).toEqual([
    ['ok', expect.closeTo(70_010, -4)],
    ['ok', null],
    ['critical', null],
    ['ok', null],
  ]);
});

test('a missed heartbeat is one failed probe, also across a restart', async () => {
  await report('');
  rig.clock.freeze(2 * 86_400_000);
  await pass(70);
  await restart();
  await pass(10);
  expect((await recent()).map(({ state }) => state)).toEqual(['ok', 'critical']);
});

test('only the latest 50 probes are stored', async () => {
  await report('/fail', ...Array<string>(50).fill(''));
  expect((await recent()).map(({ state }) => state)).toEqual(Array(50).fill('ok'));
});

test('a probe is stored with its own result before retries confirm it', async () => {
  await job.stop();
  const probed = monitorDefinition.parse({ type: 'tcp', target: 'db:5432', attempts: 3 });
  const results = [
    { state: 'critical', latencyMs: null },
    { state: 'unknown', latencyMs: null },
    { state: 'ok', latencyMs: 12.5 },
  ];
  const queue = [...results];
  job = new MonitorJob({
    ...(deps() as object),
    deployed: { list: async () => [{ name: 'job', sha256: '', definition: probed, error: '' }] },
    received: { takeFrom: async () => undefined },
    probe: async () => ({ output: '', nodes: [], ...queue.shift() }),
  } as never);
  await pass(35);
  expect(await recent()).toMatchObject(results);
  expect(await states()).not.toContain('critical');
});

test('each failure is in the history, and a retried request counts once', async () => {
  await report('/1', '/1', '/0', '/fail', '');
  expect(await states()).toEqual(['pending', 'critical', 'ok', 'critical', 'ok']);
});

test.each([0, 10_000, 45_000])(
  'a brief failure is notified with a group wait of %i ms',
  async (gatherMs) => {
    const steps = [{ afterMs: 0, channelIds: ['ops'] }];
    await saveRoute(rig.database, {
      id: 'all',
      route: alertRoute.parse({ name: 'all', matcher: {}, steps, gatherMs }),
    });
    await report('/1', '/0');
    await pass(30 + gatherMs / 500);
    expect(notified()).toEqual(['problem', 'recovery']);
  },
);

test.each([true, false])(
  'it is notified once across restarts (evaluated: %s)',
  async (isEvaluated) => {
    if (!isEvaluated) await job.stop();
    await report('/1', '/0');
    for (let restarts = 0; restarts < 2; restarts++) {
      await restart();
      await pass(50);
    }
    expect(notified()).toEqual(['problem', 'recovery']);
  },
);

const output = async () => (await findMonitors(rig.database)).get('job')?.status.output;
const multipart = new FormData();
multipart.set('status', 'down');

test.each<readonly [string, string | FormData]>([
  ['?status=down&msg=disk%20full&ping=', ''],
  ['?Status=DOWN', ''],
  ['?status=degraded', ''],
  ['?status=1', ''],
  ['?status=', ''],
  ['?status=up&status=up', ''],
  ['?status=up&msg=OK&ping=?status=down', ''],
  ['?status=up&msg=OK&ping=/1', ''],
  ['?msg=a&amp;status=down', ''],
  ['?rid=1/fail', ''],
  ['?status=up&msg=OK/1', ''],
  ['/0?status=down', ''],
  ['/fail?status=up', ''],
  ['?success=false&error=', ''],
  ['?success=maybe', ''],
  ['?error=timeout', ''],
  ['?state=fail', ''],
  ['?exit_code=2', ''],
  ['', 'status=down&msg=disk full'],
  ['?status=up', '{"status":"down"}'],
  ['', '{"success":false}'],
  ['', '{"exitCode":1}'],
  ['', '{"status":"down","msg":"cannot open "a""}'],
  ['', 'FAILED: disk full'],
  ['', multipart],
])('%s with the body %j reports a failure', async (...request) => {
  await report(request);
  await job.wake();
  expect(await states()).toEqual(['pending', 'critical']);
});

test.each<readonly [string, string]>([
  ['?status=up&msg=OK&ping=', ''],
  ['?status=0', ''],
  ['?status=up&msg=copied%203/5', ''],
  ['?status=up&msg=rotated+/var/log', ''],
  ['?success=true&error=&duration=10s', ''],
  ['?rid=728b3763-ea80-4113-9fc0-f49b3adf226a&create=1', ''],
  ['', 'error: one file changed\nstatus=failed for 0 files\ndone'],
  ['', 'x'.repeat(2_000_000)],
  ['/0', 'ERROR: retried'],
  ['', '{"status":"success","errors":[],"error":null}'],
  ['', '{"status":"firing","alerts":[{"labels":{"alertname":"Watchdog"}}]}'],
])('%s reports a success (%#)', async (...request) => {
  await report(request);
  await job.wake();
  expect(await states()).toEqual(['pending', 'ok']);
});

test.each(['?status=down&msg=disk%20full', '?success=false&error=disk+full'])(
  'the reason in %s is notified, even after a success',
  async (suffix) => {
    await report(suffix, '');
    await pass(50);
    expect(JSON.stringify(rig.receiver.messages[0])).toContain(': disk full');
  },
);

test('a start or a log is not an outcome', async () => {
  await report('/start', ['/log', 'ERROR: retrying'], '?state=run');
  await job.wake();
  expect(await states()).toEqual(['pending']);
  await report('/fail', '/start', '/log');
  await job.wake();
  expect(await states()).toEqual(['pending', 'critical']);
});

test('a job that starts and never ends is critical, although it starts again', async () => {
  const wait = async (minutes: number) => {
    for (let passed = 0; passed < minutes; passed++) {
      rig.clock.freeze(60_000);
      await job.wake();
    }
  };
  await report('/start', '/0');
  await wait(6);
  await report('/start');
  await wait(4);
  expect(await output()).toMatch(/^last heartbeat .*; running since/);
  await report('/start', '/log');
  await wait(2);
  expect(await output()).toMatch(/did not finish within the grace time of 5 min/);
  await report('');
  await wait(1);
  expect(await states()).toEqual(['pending', 'ok', 'critical', 'ok']);
});

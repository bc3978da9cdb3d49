import { createServer } from 'node:http';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { alertRoute } from '@/common/alerting/alert-route';
import { monitorDefinition } from '@/common/monitoring/monitor';
import { saveRoute } from '@/server/alerting/route-store';
import { createHeartbeatHandler } from '@/server/api/http/heartbeat-handler';
import { MonitorJob } from '@/server/monitors/monitor-job';
import { createMonitorService } from '@/server/monitors/monitor-service';
import { findMonitorSpans, findMonitors } from '@/server/monitors/monitor-store';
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

async function report(...suffixes: string[]) {
  const site = createServer(
    createHeartbeatHandler({ monitors: createMonitorService(deps()) } as never),
  );
  await using server = await smallServer((socket) => site.emit('connection', socket));
  const token = (await findMonitors(rig.database)).get('job')?.token;
  for (const suffix of suffixes) {
    rig.clock.freeze(10);
    const response = await fetch(`http://127.0.0.1:${server.port}/api/heartbeat/${token}${suffix}`);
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

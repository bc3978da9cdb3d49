import { afterAll, beforeAll, expect, test } from 'vitest';
import { sourceOf } from '@/common/alerting/problem-sources';
import { silenceEdit } from '@/common/alerting/silence';
import { requestAck } from '@/server/alerting/incidents/ack-store';
import { findOpenConditions } from '@/server/alerting/open-condition-queries';
import { saveSilence } from '@/server/alerting/silences/silence-store';
import { PROBLEM_SOURCES } from '@/server/problem-sources';
import { AlertRig } from './alert-rig';
import { faultsOf } from './problem-faults';

let rig: AlertRig;
beforeAll(async () => {
  rig = await AlertRig.start();
});
afterAll(() => rig[Symbol.asyncDispose]());

/** Only agents raise a server outage: see `recoveries.test.ts`. For its own failure, see `failure-watch.test.ts`. */
const SOURCES = ['check', 'node', 'device', ...PROBLEM_SOURCES.map(({ name }) => name)].filter(
  (name) => name !== 'server-outage' && name !== 'server-failure',
);

/** Runs a step and restarts the server. Returns the kinds of the resulting messages. */
async function after(step: () => unknown): Promise<string[]> {
  const before = rig.receiver.messages.length;
  await step();
  await rig.restart(true);
  for (const ms of [1_000, 30_000]) await rig.pass(ms);
  return rig.receiver.messages.slice(before).map(({ kind }) => kind);
}

async function statuses(): Promise<string[]> {
  const open = await rig.database.prisma.alertIncident.findMany({ where: { closedAt: null } });
  return open.map(({ standing }) => standing);
}

test.each(SOURCES)('%s keeps the contract of a problem source', async (name) => {
  await rig.reset();
  await rig.addChannel('ops');
  await rig.route('ops');
  await rig.addNodes('web');
  // Beyond the time that nodes have to reconnect after a start.
  await rig.pass(600_000);
  const { database, clock } = rig;
  const { fail, recover, remove } = faultsOf(rig)[name];

  expect(await after(fail)).toEqual(['problem']);
  expect((await findOpenConditions(database)).map(sourceOf)).toEqual([name]);
  expect(await statuses()).toEqual(['needs-you']);
  expect(await after(() => undefined)).toEqual([]);

  const ack = { by: 'Ada', atMs: clock.wallMs(), comment: '', untilMs: null, isSticky: false };
  expect(await after(() => requestAck(database, '1', ack))).toEqual([]);
  expect(await statuses()).toEqual(['acknowledged']);
  expect(await after(recover)).toEqual(['recovery']);
  expect(await statuses()).toEqual([]);

  const edit = { matcher: {}, reason: 'work', startsMs: clock.wallMs(), durationMs: 86_400_000 };
  const author = { createdBy: 'Ada', createdById: 'u1', createdMs: clock.wallMs() };
  const silence = { ...silenceEdit.parse(edit), ...author, id: 's', endedMs: null };
  await saveSilence(database, silence, null);
  expect(await after(fail)).toEqual([]);
  expect(await statuses()).toEqual(['held']);
  expect(await after(() => database.prisma.alertSilence.deleteMany())).toEqual(['problem']);

  expect(await after(remove)).toEqual(['closed']);
  expect(await statuses()).toEqual([]);
});

import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { findUnreachable } from '@/server/fleet/nodes/handling-queries';
import { saveNodeParents } from '@/server/fleet/nodes/node-parent-store';
import { AlertRig } from '../../alerting/alert-rig';

let rig: AlertRig;

beforeAll(async () => {
  rig = await AlertRig.start();
}, 120_000);
beforeEach(async () => {
  await rig.reset();
  await rig.addChannel('ops');
  await rig.route('ops');
  await rig.addNodes('gw', 'web-1', 'web-2');
  await saveNodeParents(rig.database, ['web-1', 'web-2'], ['node:gw']);
  await rig.pass(120_000);
});
afterAll(() => rig[Symbol.asyncDispose]());

/** Advances time while only these nodes report. */
async function pass(seconds: number, ...reporting: string[]): Promise<void> {
  for (let passed = 0; passed < seconds; passed += 10) {
    await rig.report(...reporting);
    rig.clock.freeze(10_000);
    await rig.look();
  }
}

async function members(): Promise<string[]> {
  const rows = await rig.database.prisma.alertMember.findMany({ orderBy: { key: 'asc' } });
  return rows.map(({ incidentId, key }) => `#${incidentId} ${key}`);
}

test('an outage that spans restarts is notified once, and a node that stays down afterwards', async () => {
  await rig.check('web-1', 'linux.disks', 'ok');
  await pass(10, 'gw');
  await pass(60);
  await rig.check('web-1', 'linux.disks', 'critical');
  await rig.restart();
  await pass(200);
  expect(rig.receiver.titles).toEqual(['problem: gw is down']);
  expect(Object.fromEntries(await findUnreachable(rig.database))).toEqual({
    'node:web-1': 'gw',
    'node:web-2': 'gw',
  });

  await pass(30, 'gw');
  await rig.restart();
  await pass(50, 'gw', 'web-2');
  expect(rig.receiver.titles.slice(1)).toEqual(['recovery: gw is up again']);
  await pass(40, 'gw', 'web-2');
  await rig.restart();
  await pass(20, 'gw', 'web-2');
  expect(rig.receiver.titles.slice(2)).toEqual(['problem: web-1 is down']);
  expect(await members()).toEqual(['#1 node:gw', '#2 node:web-1', '#1 node:web-2']);
  expect(await findUnreachable(rig.database)).toEqual(new Map());
});

test('a node is notified with the next report of its parent', async () => {
  await pass(40, 'gw', 'web-2');
  expect(rig.receiver.titles).toEqual([]);
  await pass(10, 'gw', 'web-2');
  expect(rig.receiver.titles).toEqual(['problem: web-1 is down']);
});

test.each(['node:removed', 'monitor:removed'])('a node does not wait for %s', async (parent) => {
  await saveNodeParents(rig.database, ['web-1'], [parent]);
  await pass(40, 'gw', 'web-2');
  expect(rig.receiver.titles).toEqual(['problem: web-1 is down']);
});

import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { FallbackConfigCache } from '@/server/alerting/fallback/fallback-config-cache';
import { quietLog } from '../../../support/test-database';
import { AlertRig } from '../alert-rig';

const NODES = ['h1', 'h2', 'h3'];
const DEFAULT_MODE = { mayRelay: true, gossipAddresses: ['127.0.0.1:6768'] };

let rig: AlertRig;
beforeAll(async () => {
  rig = await AlertRig.start();
});
afterAll(() => rig[Symbol.asyncDispose]());
beforeEach(async () => {
  await rig.reset();
  await rig.addNodes(...NODES);
  await rig.addChannel('ops');
  await rig.route('ops');
});

/** The nodes whose alerts each agent would continue without the server. */
async function inherited(mode: object) {
  const { database, bus, clock, seal } = rig;
  await database.prisma.node.updateMany({ data: mode });
  const cache = new FallbackConfigCache({
    database,
    bus,
    clock,
    seal,
    log: quietLog,
    sourceName: 'test',
  });
  const configOf = await cache.read(clock.nowMs());
  return NODES.map((id) =>
    configOf(id)
      .config.told.incidents.flatMap(({ subjects }) =>
        subjects.map(({ condition }) => condition.nodeId),
      )
      .sort()
      .join(),
  );
}

async function become(state: 'critical' | 'warning' | 'ok', ...ids: string[]) {
  for (const id of ids) await rig.check(id, 'linux.cpu', state);
  await rig.pass(60_000);
}

test.each([
  ['an open alert', [['critical', 'h3']], ['', '', 'h3']],
  [
    'a recovery',
    [
      ['critical', 'h3'],
      ['ok', 'h3'],
    ],
    ['', '', 'h3'],
  ],
  [
    'a change of severity',
    [
      ['warning', 'h2'],
      ['critical', 'h2'],
    ],
    ['', 'h2', ''],
  ],
  ['an alert of two nodes', [['critical', 'h1', 'h3']], ['h1', '', 'h3']],
  [
    'a partial recovery',
    [
      ['critical', 'h2', 'h3'],
      ['ok', 'h2'],
    ],
    ['', 'h2', 'h3'],
  ],
])('standalone agents inherit only their own part of %s', async (_, steps, expected) => {
  for (const [state, ...ids] of steps) await become(state, ...ids);
  expect(await inherited(DEFAULT_MODE)).toEqual(expected);
  expect(await inherited({ isLone: true, mayRelay: false, gossipAddresses: [] })).toEqual(expected);
});

test('agents that gossip inherit the alerts of their zone', async () => {
  await become('critical', 'h3');
  const all = ['h3', 'h3', 'h3'];
  expect(await inherited({ mayRelay: true, gossipAddresses: ['10.0.0.1:6768'] })).toEqual(all);
  expect(await inherited({ ...DEFAULT_MODE, hostname: 'one host' })).toEqual(all);
});

import { afterAll, beforeAll, expect, test } from 'vitest';
import { saveApplied } from '@/server/packs/node-packs-store';
import { listNodes } from '@/server/packs/status/node-status-queries';
import { AlertRig } from '../alert-rig';
import { expectLostSightContract } from './contract';

let rig: AlertRig;
beforeAll(async () => {
  rig = await AlertRig.start();
});
afterAll(() => rig[Symbol.asyncDispose]());

const node = (columns: string) => rig.database.query(`UPDATE "Node" SET ${columns}`);
const step = (action: () => unknown) => async () => {
  await action();
  for (const ms of [1_000, 60_000, 120_000, 120_000, 60_000]) await rig.pass(ms);
  return rig.receiver.messages.splice(0);
};

async function start() {
  await rig.reset();
  await rig.addChannel('ops');
  await rig.addNodes('web');
}

test.each([
  ['stops reporting', /web is down/, `admission = 'active'`],
  ['reaches only its peers', /web is not reporting/, `"peerState" = 'alive'`],
  ['is quarantined', /web: quarantined/, `admission = 'quarantined'`],
])('a node that %s', async (_, words, columns) => {
  await start();
  await expectLostSightContract({
    words,
    fail: step(() => rig.check('web', 'linux.memory', 'critical')),
    lose: step(() => rig.offline.add('web') && node(columns)),
    restart: step(() => rig.restart()),
    regain: step(async () => {
      await node(`admission = 'active'`);
      // Its agent needs time to reconnect.
      for (const ms of [1_000, 40_000]) await rig.pass(ms);
      expect(rig.receiver.messages.map(({ kind }) => kind)).not.toContain('problem');
      rig.offline.clear();
    }),
    repair: step(() => rig.check('web', 'linux.memory', 'ok')),
  });
});

const openChecks = async () =>
  (await rig.database.prisma.alertMember.findMany()).flatMap(({ check }) => check ?? []);

test.each([
  ['reached only its peers', `"peerState" = 'alive'`, [30_000, 30_000, 60_000]],
  ['was quarantined', `admission = 'quarantined'`, [2_000, 2_000]],
  ['was down', `admission = 'active'`, [30_000, 30_000, 60_000]],
])(
  "a new problem of a node that %s waits for its agent's notification log",
  async (_, columns, waitsMs) => {
    await start();
    await step(() => rig.offline.add('web') && node(columns))();
    await node(`admission = 'active'`);
    await rig.pass(9_000);
    rig.offline.clear();
    await rig.check('web', 'linux.memory', 'critical');
    await rig.pass(2_000);
    expect(await openChecks()).not.toContain('linux.memory');
    for (const ms of waitsMs) await rig.pass(ms);
    expect(await openChecks()).toContain('linux.memory');
  },
);

test('a monitor that no node can probe, or whose file no longer loads', async () => {
  await start();
  const monitor = (state: string, output: string) =>
    step(() =>
      rig.database.query(
        `INSERT INTO "Monitor" (name, status, token) VALUES ('shop', $1::text::jsonb, 't')
         ON CONFLICT (name) DO UPDATE SET status = excluded.status`,
        [JSON.stringify({ state, output, hasWorked: true, sinceMs: rig.clock.wallMs() })],
      ),
    );
  await expectLostSightContract({
    words: /shop has no result/,
    fail: monitor('critical', 'HTTP 502'),
    lose: monitor('unknown', 'no node'),
    restart: step(() => rig.restart()),
    regain: monitor('critical', 'HTTP 502'),
    repair: monitor('ok', 'HTTP 200'),
  });
});

test.each([
  ['a current agent', '["agent-problems"]', 'pushed/global/packs', ['partial', 0]],
  ['an older agent', '[]', 'pushed/global/packs', ['partial', 1]],
  ["an agent's own directory", '[]', 'global', ['applied', 0]],
])(
  'the deployment status of a file that does not load on %s',
  async (_, capabilities, directory, [status, alerts]) => {
    await start();
    const { database, clock } = rig;
    const path = `/var/lib/opsbro/packs/${directory}/shop/checks/a.yaml`;
    const json = {
      faults: [{ pack: 'shop', level: 'global', path, message: `${path}:1:1: invalid.` }],
    };
    await node(`capabilities = '${capabilities}'`);
    await database.prisma.nodeDocument.create({
      data: {
        nodeId: 'web',
        kind: 'pack-faults',
        key: '',
        json,
        at: new Date(),
        epoch: '',
        sequence: 1n,
      },
    });
    const apply = (revision: number) =>
      saveApplied(
        database,
        'web',
        { scopes: [{ scope: 'global', revision, refused: 0, reason: '' }] },
        clock.wallMs(),
      );
    await apply(0);
    expect(await listNodes(database, 'global', clock.wallMs())).toMatchObject([{ status }]);
    expect(await step(() => apply(1))()).toHaveLength(alerts);
  },
);

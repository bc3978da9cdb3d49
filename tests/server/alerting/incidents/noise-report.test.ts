import { afterAll, beforeAll, expect, test } from 'vitest';
import { reportNoise } from '@/server/alerting/incidents/noise-queries';
import { AlertRig } from '../alert-rig';

const MINUTE = 60_000;

let rig: AlertRig;
beforeAll(async () => {
  rig = await AlertRig.start();
});
afterAll(() => rig[Symbol.asyncDispose](), 60_000);

test('a flapping check is reported with a suggested pending duration', async () => {
  await rig.addNodes('web-1');
  const events = Array.from({ length: 12 }, (_, at) => ({
    ...{ nodeId: 'web-1', check: 'http.answers', kind: 'state', output: '' },
    at: new Date(rig.clock.wallMs() + at * 2 * MINUTE),
    to: at % 2 === 0 ? 'critical' : 'ok',
  }));
  await rig.database.prisma.checkEvent.createMany({ data: events });
  const { flappers } = await reportNoise(rig.database, 1, rig.clock.wallMs());
  const advice = '“for: 3m” would suppress 90 % of its alerts';
  expect(flappers).toMatchObject([{ check: 'http.answers', changes: 12, advice }]);
});

test('an incident counts once regardless of its node count', async () => {
  const nodes = ['db-1', 'db-2', 'db-3'];
  await rig.addNodes(...nodes);
  await rig.look();
  const wrong = async (ids: readonly string[], minutes: number) => {
    for (const id of ids) await rig.check(id, 'linux.disks', 'critical');
    await rig.look();
    await rig.pass(minutes * MINUTE);
    for (const id of ids) await rig.check(id, 'linux.disks', 'ok');
    await rig.look();
    await rig.pass(10 * MINUTE);
  };
  await wrong(nodes, 2);
  for (let times = 0; times < 4; times++) await wrong(['db-1'], 40);
  const { talkers } = await reportNoise(rig.database, 1, rig.clock.wallMs());
  expect(talkers).toEqual([
    {
      ...{ check: 'linux.disks', incidents: 5, nodes: 3, short: 1 },
      medianMs: expect.closeTo(40 * MINUTE, -4),
      advice: '',
    },
  ]);
});

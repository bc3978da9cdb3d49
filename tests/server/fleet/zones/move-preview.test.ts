import { afterAll, beforeAll, expect, test } from 'vitest';
import { NO_CLUSTER } from '@/agent/cluster/raft/describe-raft';
import { AppError } from '@/common/base/errors';
import type { Json } from '@/common/base/json';
import type { MovePreview } from '@/common/fleet/zone-move';
import { previewMove } from '@/server/fleet/zones/move-preview';
import { FakeClock } from '../../../support/fake-clock';
import { openTestDatabase, type TestDatabase } from '../../../support/test-database';
import { addMembers, idOf } from '../membership/reported-cluster';

const clock = new FakeClock();
let database: TestDatabase;

beforeAll(async () => {
  database = await openTestDatabase();
  await database.reset();
  await database.prisma.zone.createMany({ data: [{ name: 'default' }, { name: 'lyon' }] });
  await addMembers(database, { moved: 0, peer: 0, stale: 600_000, far: 0 }, clock.wallMs());
  await database.prisma.node.update({ where: { id: idOf('far') }, data: { zone: 'lyon' } });
  const healths = {
    'web.shop': { moved: 'passing', peer: 'passing' },
    'db.main': { moved: 'passing', peer: 'failing', stale: 'passing', far: 'passing' },
  };
  for (const [role, members] of Object.entries(healths)) {
    for (const [name, health] of Object.entries(members)) {
      await database.query(
        `INSERT INTO "NodeDocument" ("nodeId", kind, key, json, at, epoch, sequence)
         VALUES ($1, 'role', $2, $3::jsonb, now(), 'run', 1)`,
        [idOf(name), role, JSON.stringify({ health })],
      );
    }
  }
});
afterAll(() => database.close());

/** @param raft the agent's response; undefined if it does not respond */
function preview(raft?: Json, zone = 'lyon'): Promise<MovePreview> {
  const ask = async (): Promise<Json> => {
    if (raft === undefined) throw new AppError('UNREACHABLE', 'No response.');
    return { modules: [], raft };
  };
  return previewMove({ database, clock, ask }, idOf('moved'), zone);
}

test('only live, passing members of the same zone keep a service available', async () => {
  expect(await preview(null)).toEqual({
    ...{ from: 'default', to: 'lyon', targetHasGossip: false, isLive: true, raft: null },
    services: [
      { id: 'db.main', isPassing: true, otherPassing: 0 },
      { id: 'web.shop', isPassing: true, otherPassing: 1 },
    ],
  });
});

test('the effect on Raft comes from the agent, and is unknown without a response', async () => {
  const voter = { id: idOf('moved'), name: 'moved', isResponsive: true, lag: 0, roundTripMs: 1 };
  expect((await preview({ ...NO_CLUSTER, cluster: 'one', voters: [voter] })).raft).toEqual({
    outcome: 'stays',
    votersAfter: 1,
    failureToleranceAfter: -1,
  });
  expect((await preview()).raft).toBe('unknown');
});

test('an unknown zone is refused', async () => {
  await expect(preview(null, 'paris')).rejects.toThrow('Zone paris not found.');
});

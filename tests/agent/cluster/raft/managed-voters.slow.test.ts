import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { raftCall } from '@/agent/cluster/raft/raft-protocol';
import { memberIdOf } from '../../../support/member-view';
import { MemoryZone } from './memory-zone';

const LOCK = {
  op: 'acquire',
  name: 'job',
  holder: 'a'.repeat(32),
  owner: 'one',
  limit: 1,
  ttlMs: 60_000,
};

async function zoneOf(count: number): Promise<MemoryZone> {
  const zone = new MemoryZone(count);
  await zone.found([1, 2, 3]);
  expect(await zone.voters()).toEqual([1, 2, 3]);
  return zone;
}

test('nodes create no cluster until the server names the founders', async () => {
  const zone = new MemoryZone(3);
  await zone.clock.advance(20_000);
  expect((await zone.finish(zone.node(1).state())).cluster).toBe('');
});

test('the cluster and its locks survive switching Raft off and on', async () => {
  const zone = await zoneOf(3);
  await zone.finish(zone.node(1).lock(LOCK));
  const { cluster, locks } = await zone.finish(zone.node(1).state());
  expect(locks).toHaveLength(1);
  for (const node of [1, 2, 3]) zone.stop(node);
  for (const node of [1, 2, 3]) zone.start(node);
  await zone.found([1, 2, 3]);
  // Each leader counts a lock's age from when it first saw it.
  const kept = [{ ...locks[0], heldForMs: expect.any(Number) }];
  expect(await zone.finish(zone.node(2).state())).toMatchObject({ cluster, locks: kept });
});

test('founders create no second cluster beside a voter without a quorum, and report why', async () => {
  const zone = await zoneOf(6);
  zone.stop(1);
  zone.stop(2);
  await zone.found([4, 5, 6]);
  expect(zone.node(4).bootstrapError).toContain('already has a Raft cluster');
  expect(await zone.voters()).toEqual([]);
});

test.each([
  ['one founder', [1]],
  ['two founders', [1, 2]],
])('a bootstrap that reached only %s is completed', async (_title, reached) => {
  const zone = new MemoryZone(3);
  const order = [1, 2, 3].sort((one, other) => (memberIdOf(one) < memberIdOf(other) ? -1 : 1));
  zone.isDropped = (to, body) =>
    raftCall.parse(body).call === 'join' && !reached.includes(order.indexOf(to) + 1);
  await zone.found([1, 2, 3]);
  zone.isDropped = () => false;
  await zone.clock.advance(15_000);
  const { voters, failureTolerance } = await zone.finish(zone.node(1).state());
  expect([voters.length, failureTolerance]).toEqual([3, 1]);
});

test('voters that lost their logs are not invited again without a quorum', async () => {
  const zone = await zoneOf(3);
  for (const node of [2, 3]) {
    zone.stop(node);
    rmSync(join(zone.directory, String(node)), { recursive: true });
    zone.start(node);
  }
  await zone.clock.advance(20_000);
  expect(await zone.voters()).toEqual([]);
  expect(zone.node(1).problem).toContain('has no leader');
});

test('a failed voter is replaced after five minutes, and raises no alert when it returns', async () => {
  const zone = await zoneOf(4);
  zone.stop(3);
  await zone.clock.advance(280_000);
  expect(await zone.voters()).toEqual([1, 2, 3]);
  await zone.clock.advance(40_000);
  expect(await zone.voters()).toEqual([1, 2, 4]);
  zone.start(3);
  await zone.clock.advance(6_000);
  expect(zone.node(3).problem).toBe('');
});

test('a voter that left is removed, and the next new node takes its place', async () => {
  const zone = await zoneOf(3);
  zone.stop(3);
  zone.left.add(3);
  await zone.clock.advance(12_000);
  expect(await zone.voters()).toEqual([1, 2]);
  zone.start(4);
  await zone.clock.advance(12_000);
  expect(await zone.voters()).toEqual([1, 2, 4]);
});

test('without the switch, voters change only by command', async () => {
  const zone = await zoneOf(4);
  zone.isManaged = false;
  zone.stop(3);
  zone.left.add(3);
  await zone.clock.advance(12_000);
  expect(await zone.voters()).toEqual([1, 2, 3]);
});

test.each([1, 2, 3])('voter %i resigns in favour of a spare node', async (node) => {
  const zone = await zoneOf(4);
  await zone.finish(zone.node(node).resign());
  zone.stop(node);
  await zone.clock.advance(3_000);
  expect(await zone.voters()).toEqual([1, 2, 3, 4].filter((each) => each !== node));
});

test('a voter that resigns while another is down keeps the quorum by adding a spare first', async () => {
  const zone = await zoneOf(4);
  zone.stop(3);
  await zone.clock.advance(3_000);
  await zone.finish(zone.node(1).resign());
  zone.stop(1);
  await zone.clock.advance(3_000);
  expect(await zone.voters()).toEqual([2, 3, 4]);
});

test('two voters of a manual cluster resign at once, and the third keeps the locks', async () => {
  const zone = await zoneOf(4);
  zone.isManaged = false;
  await zone.finish(zone.node(1).lock(LOCK));
  await zone.finish(
    Promise.all(
      [1, 2].map((node) =>
        zone
          .node(node)
          .resign()
          .then(() => zone.stop(node)),
      ),
    ),
  );
  await zone.clock.advance(3_000);
  expect(await zone.voters()).toEqual([3]);
  expect((await zone.finish(zone.node(3).state())).locks).toHaveLength(1);
});

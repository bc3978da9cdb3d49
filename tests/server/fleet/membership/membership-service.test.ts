import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import type { MemberState } from '@/common/fleet/member';
import { createMembershipService } from '@/server/fleet/membership/membership-service';
import { findNodesByHealth } from '@/server/fleet/nodes/node-health-queries';
import { createBus } from '@/server/platform/live/bus';
import { openRequestModule, type RequestModule } from '@/server/platform/requests/request-service';
import { FakeClock } from '../../../support/fake-clock';
import { openTestDatabase, quietLog, type TestDatabase } from '../../../support/test-database';
import { addMembers, goneOf, idOf, membershipOf, tells } from './reported-cluster';

let database: TestDatabase;
let clock: FakeClock;
let questions: RequestModule;
let listening: AbortController;

beforeAll(async () => {
  database = await openTestDatabase();
});
afterAll(() => database.close());
beforeEach(async () => {
  await database.reset();
  clock = new FakeClock(Date.now());
  listening?.abort();
  listening = new AbortController();
  questions = openRequestModule({ database, bus: createBus(), clock, log: quietLog });
});

function service() {
  const { ask } = questions.requests;
  const byHealth = () =>
    findNodesByHealth(database, { nowMs: clock.wallMs(), maintenanceOf: () => null });
  return createMembershipService({ database, bus: createBus(), clock, ask, nodes: { byHealth } });
}

/** Makes an agent respond with this member list. */
function holds(name: string, states: Readonly<Record<string, MemberState>>): void {
  const members = Object.entries(states).map(([member, state]) => ({
    ...{ id: idOf(member), name: member, zone: 'lan', state, sinceMs: 1_000, incarnation: 1 },
    ...{ roundTripMs: null, heardMs: null, accusers: [] },
  }));
  const json = JSON.stringify({ digest: 'abc', members, leftOut: 0 });
  const said = questions.endpoint.follow(idOf(name), listening.signal);
  void (async () => {
    for await (const { id } of said) {
      questions.endpoint.answer(idOf(name), { id, answer: { is: 'json', json } });
    }
  })();
}

/**
 * Advances time until it resolves. With a shared database, another server might hold the
 * connection.
 */
async function meanwhile<Value>(wanted: Promise<Value>): Promise<Value> {
  let isThere = false;
  const there = () => {
    isThere = true;
  };
  wanted.then(there, there);
  while (!isThere) {
    await vi.waitUntil(() => isThere || clock.pendingTimers > 0, { interval: 5, timeout: 10_000 });
    await clock.advance(500);
  }
  return wanted;
}

const THREE = { 'web-1': 1_000, 'web-2': 1_000, db: 40_000 };

describe('the map', () => {
  test('has every node with its zone, whether it is a relay, and how it sees the rest', async () => {
    await addMembers(database, THREE, clock.wallMs());
    await tells(database, 'web-1', membershipOf([goneOf('db')], { isRelay: true, digest: 'aa' }));
    await tells(database, 'db', membershipOf([], { zone: 'dmz' }));
    const { nodes } = await service().topology();
    expect(
      nodes.map(({ name, zone, isRelay, digest, gone, members }) => [
        ...[name, zone, isRelay, digest, gone, members],
      ]),
    ).toEqual([
      ['web-2', '', false, '', 0, 0],
      ['db', 'dmz', false, 'abc', 0, 3],
      ['web-1', 'lan', true, 'aa', 1, 4],
    ]);
  });

  test('has deduplicated edges to the nearest peers and all edges between relays', async () => {
    const names = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'r1', 'r2'];
    await addMembers(database, Object.fromEntries(names.map((name) => [name, 0])), clock.wallMs());
    const far = { n1: 90, n2: 91, n3: 92, n4: 93, n5: 94, n6: 95 };
    await tells(database, 'r1', membershipOf([], { isRelay: true }), { r2: 99, ...far });
    await tells(database, 'r2', membershipOf([], { isRelay: true }), { r1: 98 });
    await tells(database, 'n6', membershipOf(), { n1: 1, n2: 2, n3: 3, n4: 4, stranger: 0.1 });
    const { edges } = await service().topology();
    const named = new Map(names.map((name) => [idOf(name), name]));
    const shown = edges.map(({ from, to, ms }) => {
      return [`${[named.get(from), named.get(to)].sort().join('-')}`, ms];
    });
    expect(shown).toContainEqual(['r1-r2', 99]);
    expect(shown).toContainEqual(['n1-n6', 1]);
    expect(shown.filter(([pair]) => pair === 'n6-r1')).toEqual([]);
    expect(shown.filter(([pair]) => String(pair).includes('undefined'))).toEqual([]);
  });
});

test('the map includes the zone hierarchy', async () => {
  const places = [
    { name: 'top', parent: null },
    { name: 'paris', parent: 'top' },
  ];
  await database.prisma.zone.createMany({ data: places });
  expect((await service().topology()).zones).toEqual(places);
});

describe('the evidence about a node', () => {
  test('lists the peers that consider it down, their probes and the peers that reach it', async () => {
    await addMembers(database, THREE, clock.wallMs());
    await tells(database, 'web-1', membershipOf([goneOf('db')]));
    await tells(database, 'web-2', membershipOf(), { db: 0.5 });
    await tells(database, 'db', membershipOf([goneOf('web-1')]));
    const evidence = await service().evidence(idOf('db'));
    expect(evidence).toMatchObject({
      own: { zone: 'lan', counts: { alive: 3, dead: 1 } },
      heldBy: [
        { name: 'web-1', reports: true, state: 'dead', accusations: [{ failure: 'no-answer' }] },
      ],
      heldByCount: 1,
      reachedBy: [{ name: 'web-2', ms: 0.5 }],
      names: { [idOf('web-1')]: 'web-1' },
    });
  });

  test('is empty for one that does not gossip', async () => {
    await addMembers(database, THREE, clock.wallMs());
    await tells(database, 'db', { gossip: 'off' });
    expect(await service().evidence(idOf('db'))).toMatchObject({
      ...{ own: null, heldBy: [], reachedBy: [], names: {} },
    });
  });
});

describe('agents queried for their membership view', () => {
  test('agree where one answers for all', async () => {
    await addMembers(database, THREE, clock.wallMs());
    for (const name of ['web-1', 'web-2']) await tells(database, name, membershipOf());
    holds('web-1', { 'web-1': 'alive', 'web-2': 'alive' });
    expect(await service().partition('lan')).toMatchObject({
      views: [{ digest: 'abc', nodeCount: 2, asked: { name: 'web-1' }, problem: '' }],
      disagreements: [],
    });
  });

  test('are grouped by view when they disagree on member states', async () => {
    await addMembers(database, THREE, clock.wallMs());
    await tells(database, 'web-1', membershipOf([], { digest: 'a1' }));
    await tells(database, 'web-2', membershipOf([], { digest: 'b2' }));
    await tells(database, 'db', membershipOf([], { zone: 'dmz', digest: 'c3' }));
    holds('web-1', { 'web-1': 'alive', 'web-2': 'dead', cache: 'alive' });
    holds('web-2', { 'web-1': 'dead', 'web-2': 'alive', cache: 'alive' });
    const { views, disagreements } = await service().partition('lan');
    expect(views.map(({ digest }) => digest)).toEqual(['a1', 'b2']);
    expect(disagreements.map(({ name, states }) => [name, ...states])).toEqual([
      ['web-1', 'alive', 'dead'],
      ['web-2', 'dead', 'alive'],
    ]);
  });

  test('are listed as unresponsive, not as disagreeing, if they do not answer', async () => {
    await addMembers(database, THREE, clock.wallMs());
    await tells(database, 'web-1', membershipOf([], { digest: 'a1' }));
    await tells(database, 'web-2', membershipOf([], { digest: 'b2' }));
    await tells(database, 'db', membershipOf([], { digest: 'c3' }));
    holds('web-1', { 'web-1': 'alive', 'web-2': 'dead' });
    const { views, disagreements, silent } = await meanwhile(service().partition('lan'));
    expect(views.map(({ problem }) => problem)).toEqual([
      '',
      expect.stringContaining('web-2 is not connected: its agent is restarting'),
    ]);
    expect([disagreements, silent]).toEqual([[], [{ id: idOf('db'), name: 'db' }]]);
  });
});

test("entries from a node's previous zone are not evidence against it", async () => {
  await addMembers(database, { 'web-1': 1_000, db: 1_000 }, clock.wallMs());
  await tells(database, 'web-1', membershipOf([goneOf('db')]));
  await tells(database, 'db', membershipOf());
  expect((await service().evidence(idOf('db'))).heldByCount).toBe(1);
  await tells(database, 'db', membershipOf([], { zone: 'lyon' }));
  expect((await service().evidence(idOf('db'))).heldByCount).toBe(0);
});

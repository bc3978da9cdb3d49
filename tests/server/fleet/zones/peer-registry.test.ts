import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { PeerRegistry } from '@/server/fleet/zones/peer-registry';
import { FakeClock } from '../../../support/fake-clock';
import { openTestDatabase, type TestDatabase } from '../../../support/test-database';

let database: TestDatabase;
let clock: FakeClock;
let book: PeerRegistry;

beforeAll(async () => {
  database = await openTestDatabase();
});
afterAll(() => database.close());
beforeEach(async () => {
  await database.query('DELETE FROM "Node"');
  clock = new FakeClock();
  book = new PeerRegistry({ database, clock });
});

const idOf = (number: number) => `n${String(number).padStart(3, '0')}`;

async function addGossipers(first: number, count: number): Promise<string[]> {
  const ids = Array.from({ length: count }, (_, place) => idOf(first + place));
  await database.prisma.node.createMany({
    data: ids.map((id) => ({
      ...{ id, name: id, hostname: id, publicKey: Buffer.from(id), zone: 'lyon' },
      ...{ gossipAddresses: [`${id}.example:6768`], lastReportAt: new Date(clock.wallMs()) },
    })),
  });
  return ids;
}

async function peersOf(nodeId: string): Promise<string[]> {
  const { peers } = await book.peersOf({ nodeId, zone: 'lyon', parent: null });
  return peers.map(({ id }) => id);
}

test('peers are distributed evenly, and no node is its own peer', async () => {
  const ids = await addGossipers(0, 40);
  const told = await Promise.all(ids.map(peersOf));
  for (const [place, id] of ids.entries()) {
    expect(told[place]).not.toContain(id);
    expect(told.filter((peers) => peers.includes(id))).toHaveLength(12);
  }
});

test('a small fleet lists a new node immediately, without duplicates', async () => {
  await addGossipers(0, 2);
  expect(await peersOf('n001')).toEqual(['n000']);
  await addGossipers(2, 1);
  expect(await peersOf('n001')).toEqual(['n002', 'n000']);
});

test('a large fleet shares one peer query that is no older than the request', async () => {
  const ids = await addGossipers(0, 200);
  await peersOf('n199');
  await addGossipers(200, 1);
  const asked = vi.spyOn(database, 'query');
  const told = Promise.all(ids.map(peersOf));
  await clock.advance(40);
  expect((await told).at(-1)).toContain('n200');
  expect(asked).toHaveBeenCalledOnce();
});

test('a stale node is no seed, but every newer node learns of it', async () => {
  await addGossipers(0, 1);
  await clock.advance(86_400_000);
  await addGossipers(1, 30);
  const { peers, nodes } = await book.peersOf({ nodeId: 'n030', zone: 'lyon', parent: null });
  expect(peers.map(({ id }) => id)).not.toContain('n000');
  expect(nodes).toHaveLength(16);
  expect(nodes.filter(({ isStale }) => isStale)).toMatchObject([{ name: 'n000' }]);
});

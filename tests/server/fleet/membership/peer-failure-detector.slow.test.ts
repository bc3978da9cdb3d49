import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { nodeState } from '@/common/fleet/node';
import type { GoneMember } from '@/common/fleet/reported-membership';
import { createOpinionStore } from '@/server/fleet/membership/opinion-store';
import { PeerFailureDetector } from '@/server/fleet/membership/peer-failure-detector';
import { statusFieldsOf } from '@/server/fleet/nodes/node-row';
import { HELD } from '@/server/platform/jobs/claims';
import { createBus } from '@/server/platform/live/bus';
import { openRequestModule, type RequestModule } from '@/server/platform/requests/request-service';
import { FakeClock } from '../../../support/fake-clock';
import { QuietLog } from '../../../support/quiet-log';
import { openTestDatabase, type TestDatabase } from '../../../support/test-database';
import { addMembers, goneOf, idOf, membershipOf, tells } from './reported-cluster';

const log = new QuietLog();
let database: TestDatabase;
let clock: FakeClock;
let bus: ReturnType<typeof createBus>;
let questions: RequestModule;
let judge: PeerFailureDetector;
let listening: AbortController;
let asked: string[];

beforeAll(async () => {
  database = await openTestDatabase();
});
afterAll(() => database.close());
beforeEach(async () => {
  await database.reset();
  log.lines.length = 0;
  clock = new FakeClock(Date.now());
  bus = createBus();
  asked = [];
  listening = new AbortController();
  questions = openRequestModule({ database, bus, clock, log });
  const opinions = createOpinionStore(database);
  judge = new PeerFailureDetector({
    ...{ database, opinions, bus, clock, log, claim: HELD, requests: questions.requests },
  });
  judge.start();
});
afterEach(async () => {
  listening.abort();
  await judge.stop();
  questions.stop();
  expect(log.lines.filter(({ level }) => level === 'warn')).toEqual([]);
});

/** A connected agent that responds to requests unless muted. */
async function listens(name: string, isMute = false): Promise<void> {
  const said = questions.endpoint.follow(idOf(name), listening.signal);
  void (async () => {
    for await (const { id } of said) {
      asked.push(name);
      if (!isMute)
        questions.endpoint.answer(idOf(name), { id, answer: { is: 'json', json: 'true' } });
    }
  })();
}

/** Signals a node report and lets the server evaluate it. */
async function isLookedAt(): Promise<void> {
  bus.publish({ kind: 'members', nodeId: idOf('web-1') });
  await clock.advance(0);
  await passes(300);
}

/** Adds nodes that just reported, and two witnesses. */
function addWitnessed(...names: readonly string[]) {
  const silentMs = Object.fromEntries(names.map((name) => [name, 3_000]));
  return addMembers(database, { 'web-1': 1_000, 'web-2': 2_000, ...silentMs }, clock.wallMs());
}

/** Stores the witness reports and starts an evaluation. */
async function witnessesTell(...gone: readonly GoneMember[]): Promise<void> {
  for (const witness of ['web-1', 'web-2']) await tells(database, witness, membershipOf(gone));
  bus.publish({ kind: 'members', nodeId: idOf('web-1') });
  await clock.advance(0);
  await clock.advance(300);
}

/** Advances in steps that let the database keep up. */
async function looksUntil(isSo: () => Promise<boolean>): Promise<void> {
  await vi.waitUntil(() => clock.advance(10).then(isSo), { timeout: 20_000, interval: 20 });
}

/** Advances time and runs the next evaluation, which collects the probe responses. */
async function passes(durationMs: number): Promise<void> {
  await looks(durationMs);
  await looks(300);
}

async function looks(durationMs: number): Promise<void> {
  await clock.advance(durationMs);
  let isIdle = false;
  const idle = judge.idle().then(() => {
    isIdle = true;
  });
  // With a shared database, a request waits there for a server that holds the connection.
  while (!isIdle) {
    await Promise.race([idle, sleep(20, undefined, { ref: false })]);
    if (!isIdle) await clock.advance(100);
  }
}

async function states(): Promise<Record<string, string>> {
  const nodes = await database.prisma.node.findMany({ orderBy: { name: 'asc' } });
  return Object.fromEntries(
    nodes.map((node) => [node.name, nodeState(statusFieldsOf(node), clock.wallMs())]),
  );
}

describe('a node that its peers declare dead', () => {
  test('is marked down as soon as it fails to respond, before it becomes stale', async () => {
    await addMembers(database, { 'web-1': 1_000, 'web-2': 2_000, db: 3_000 }, clock.wallMs());
    await tells(database, 'web-1', membershipOf([goneOf('db')]));
    await tells(database, 'web-2', membershipOf([goneOf('db')]));
    await isLookedAt();
    expect(await states()).toEqual({ 'web-1': 'live', 'web-2': 'live', db: 'down' });
  });

  test('is not queued behind the probe of another node', async () => {
    await addWitnessed('db', 'app');
    await listens('db', true);
    await witnessesTell(goneOf('db'));
    await vi.waitUntil(() => asked.length > 0);
    await witnessesTell(goneOf('db'), goneOf('app'));
    await looksUntil(async () => (await states()).app === 'down');
    expect((await states()).db).toBe('live');
    await isLookedAt();
    expect((await states()).db).toBe('down');
  });

  test('has its time as a suspect counted towards the response timeout', async () => {
    await addWitnessed('db');
    await listens('db', true);
    await witnessesTell(goneOf('db', 'suspect'));
    await passes(0);
    expect([asked, (await states()).db]).toEqual([['db'], 'live']);
    await witnessesTell(goneOf('db'));
    await passes(0);
    expect([asked, (await states()).db]).toEqual([['db'], 'down']);
  });

  test('is probed again if it responded while suspected', async () => {
    await addWitnessed('db');
    await listens('db');
    await witnessesTell(goneOf('db', 'suspect'));
    await passes(0);
    listening.abort();
    await witnessesTell(goneOf('db'));
    await isLookedAt();
    expect([asked, (await states()).db]).toEqual([['db'], 'down']);
  });

  test('is probed again if it has reported since failing to respond as a suspect', async () => {
    await addWitnessed('db');
    await witnessesTell(goneOf('db', 'suspect'));
    await passes(0);
    await listens('db');
    const lastReportAt = new Date(clock.wallMs());
    await database.prisma.node.update({ where: { id: idOf('db') }, data: { lastReportAt } });
    await witnessesTell(goneOf('db'));
    await isLookedAt();
    expect([asked, (await states()).db]).toEqual([['db'], 'live']);
  });

  test('stays up while it responds to the server', async () => {
    await addMembers(database, { 'web-1': 1_000, 'web-2': 2_000, db: 3_000 }, clock.wallMs());
    await tells(database, 'web-1', membershipOf([goneOf('db')]));
    await tells(database, 'web-2', membershipOf([goneOf('db')]));
    await listens('db');
    await isLookedAt();
    expect([asked, (await states()).db]).toEqual([['db'], 'live']);
    await isLookedAt();
    expect(asked).toEqual(['db']);
  });

  test('is probed again once its report is overdue', async () => {
    await addMembers(database, { 'web-1': 1_000, db: 3_000 }, clock.wallMs());
    await tells(database, 'web-1', membershipOf([goneOf('db')]));
    await listens('db');
    await isLookedAt();
    listening.abort();
    await passes(5_000);
    await passes(5_000);
    expect((await states()).db).toBe('down');
  });

  test('is up again after its next report, regardless of its peers', async () => {
    await addMembers(database, { 'web-1': 1_000, db: 3_000 }, clock.wallMs());
    await tells(database, 'web-1', membershipOf([goneOf('db')]));
    await isLookedAt();
    expect((await states()).db).toBe('down');
    await clock.advance(1_000);
    const lastReportAt = new Date(clock.wallMs());
    await database.prisma.node.update({ where: { id: idOf('db') }, data: { lastReportAt } });
    expect((await states()).db).toBe('live');
  });

  test('stays down after all witnesses become stale', async () => {
    await addMembers(database, { 'web-1': 1_000, db: 3_000 }, clock.wallMs());
    await tells(database, 'web-1', membershipOf([goneOf('db')]));
    await isLookedAt();
    await passes(60_000);
    expect(await states()).toEqual({ 'web-1': 'stale', db: 'down' });
  });

  test('is not marked down by a witness that is itself isolated', async () => {
    await addMembers(
      database,
      { lonely: 1_000, 'web-1': 1_000, 'web-2': 2_000, db: 3_000 },
      clock.wallMs(),
    );
    const all = ['web-1', 'web-2', 'db'].map((name) => goneOf(name));
    await tells(database, 'lonely', membershipOf(all));
    await tells(database, 'web-1', membershipOf([goneOf('lonely')]), { db: 0.4, 'web-2': 0.5 });
    await tells(database, 'web-2', membershipOf([goneOf('lonely')]), { db: 0.4, 'web-1': 0.5 });
    await tells(database, 'db', membershipOf([goneOf('lonely')]), { 'web-1': 0.4, 'web-2': 0.5 });
    await listens('lonely');
    await isLookedAt();
    expect(new Set(Object.values(await states()))).toEqual(new Set(['live']));
    expect(asked).toEqual(['lonely']);
  });

  test('is not marked down if it is its own only witness', async () => {
    await addMembers(database, { db: 3_000 }, clock.wallMs());
    await tells(database, 'db', membershipOf([goneOf('db')]));
    await isLookedAt();
    expect(await states()).toEqual({ db: 'live' });
  });
});

describe('a node that does not report', () => {
  test('is shown as up while reporting peers reach it', async () => {
    await addMembers(database, { 'web-1': 1_000, db: 40_000 }, clock.wallMs());
    await tells(database, 'web-1', membershipOf(), { db: 0.4 });
    await isLookedAt();
    expect(await states()).toEqual({ 'web-1': 'live', db: 'unreporting' });
  });

  test('stays up while suspected, until peers declare it dead', async () => {
    await addMembers(database, { 'web-1': 1_000, db: 40_000 }, clock.wallMs());
    const seen = [];
    for (const gone of [[], [goneOf('db', 'suspect')], [goneOf('db')]]) {
      await tells(database, 'web-1', membershipOf(gone), { db: 0.4 });
      await isLookedAt();
      seen.push((await states()).db);
    }
    expect(seen).toEqual(['unreporting', 'unreporting', 'down']);
  });

  test('is stale when the peers that reached it also stop reporting', async () => {
    await addMembers(database, { 'web-1': 40_000, db: 40_000 }, clock.wallMs());
    await tells(database, 'web-1', membershipOf(), { db: 0.4 });
    await isLookedAt();
    expect(await states()).toEqual({ 'web-1': 'stale', db: 'stale' });
  });

  test('is marked left without a probe after leaving gracefully', async () => {
    await addMembers(database, { 'web-1': 1_000, db: 40_000 }, clock.wallMs());
    await tells(database, 'web-1', membershipOf([goneOf('db', 'left')]));
    await listens('db', true);
    await isLookedAt();
    expect([asked, (await states()).db]).toEqual([[], 'left']);
  });
});

describe('a stale node that left the zone lan gracefully', () => {
  const off = { gossip: 'off' } as const;
  const inLyon = membershipOf([], { zone: 'lyon' });

  test.each([
    ['is stale when the server moved it to another', 'lyon', inLyon, 'stale'],
    ['is stale when it went to another by itself', '', inLyon, 'stale'],
    ['is stale when it was moved to where it cannot gossip', 'lyon', off, 'stale'],
    ['has left when that is its zone on the server', 'lan', off, 'left'],
    ['has left when only its own configuration had it there', '', off, 'left'],
  ])('%s', async (_title, zone, own, state) => {
    await addMembers(database, { 'web-1': 1_000, db: 40_000 }, clock.wallMs());
    await database.prisma.node.update({ where: { id: idOf('db') }, data: { zone } });
    await tells(database, 'db', own);
    await tells(database, 'web-1', membershipOf([goneOf('db', 'left')]));
    await isLookedAt();
    expect((await states()).db).toBe(state);
  });
});

test('a node is not down because its previous zone missed its leave', async () => {
  await addMembers(database, { 'web-1': 1_000, db: 40_000 }, clock.wallMs());
  await tells(database, 'db', membershipOf([], { zone: 'lyon' }));
  await tells(database, 'web-1', membershipOf([goneOf('db', 'dead')]));
  await isLookedAt();
  expect((await states()).db).toBe('stale');
});

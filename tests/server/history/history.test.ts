import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { AppError } from '@/common/base/errors';
import type { Job } from '@/common/base/job';
import {
  changesBetween,
  type PartDifference,
  SNAPSHOT_RETENTION_MS,
  type SnapshotPart,
} from '@/common/fleet/node-snapshot';
import { createHistoryService, type HistoryService } from '@/server/history/history-service';
import { startSnapshotRecorder } from '@/server/history/snapshot-recorder';
import {
  addSnapshots,
  expireSnapshots,
  findSnapshots,
  type NewSnapshot,
  type Recorded,
  recordedAfter,
} from '@/server/history/snapshot-store';
import { HELD } from '@/server/platform/jobs/claims';
import { createBus } from '@/server/platform/live/bus';
import { createTimelineStore } from '@/server/platform/timeline/timeline-store';
import { FakeClock } from '../../support/fake-clock';
import { QuietLog } from '../../support/quiet-log';
import { openTestDatabase, type TestDatabase } from '../../support/test-database';

const START_MS = Date.UTC(2026, 0, 1);
const MINUTE_MS = 60_000;

let database: TestDatabase;
let clock: FakeClock;
let recorder: Job;
let past: HistoryService;

beforeAll(async () => {
  database = await openTestDatabase();
});
afterAll(() => database.close());
beforeEach(async () => {
  await database.reset();
  clock = new FakeClock(START_MS);
  await database.prisma.node.createMany({
    data: ['a', 'b'].map((id, index) => {
      const publicKey = new Uint8Array(32).fill(index);
      return { id, name: `node ${id}`, hostname: id, publicKey, memberOf: ['linux'] };
    }),
  });
  recorder = startSnapshotRecorder({
    entries: createTimelineStore(database),
    bus: createBus(),
    database,
    clock,
    log: new QuietLog(),
    claim: HELD,
  });
  past = createHistoryService({ database, clock });
});
afterEach(() => recorder.stop());

/** Sets a check status on node `a`, which the following poll records. */
async function check(state: string, name = 'linux.disk'): Promise<number> {
  await database.query(
    `INSERT INTO "NodeCheck" ("nodeId", "check", pack, state, rank, since, applies, reason, output,
       "isFlapping", "changePercent", epoch, sequence)
     VALUES ('a', $1, 'linux', $2, 0, now(), true, '', '', false, 0, 'run', 1)
     ON CONFLICT ("nodeId", "check") DO UPDATE SET state = excluded.state`,
    [name, state],
  );
  return looked();
}

/**
 * Advances a minute and polls.
 * @returns the poll time
 */
async function looked(): Promise<number> {
  await clock.advance(MINUTE_MS);
  await recorder.wake();
  return clock.wallMs();
}

const facts = (collector: string, told: object) =>
  database.prisma.nodeCollector.create({
    data: {
      ...{ nodeId: 'a', collector, status: {}, state: 'ok', statusAt: new Date(0) },
      ...{ facts: told, factsEpoch: 'run', factsSequence: 1 },
    },
  });

const partOf = (parts: readonly PartDifference[], wanted: SnapshotPart) =>
  parts.find(({ part }) => part === wanted);

const rowsOf = async () => (await database.query('SELECT 1 FROM "NodePast"')).rows.length;

test('changed packages and files become events, but a first report does not', async () => {
  const report = (collector: string, told: object, factsSequence: number) =>
    database.prisma.nodeCollector.updateMany({
      where: { collector },
      data: { facts: told, factsSequence },
    });
  const events = async () =>
    (await past.entries({ nodeId: 'a', limit: 10 })).entries.flatMap((entry) =>
      entry.events.map(({ sentence }) => sentence),
    );
  await looked();
  await facts('packages', { installed: ['openssl 3.0.1', 'vim 9'] });
  await facts('configuration_files', { files: ['/etc/hosts aa'] });
  await looked();
  expect(await events()).toEqual([]);
  await report('packages', { installed: ['openssl 3.0.2', 'curl 8'] }, 2);
  await looked();
  await report('configuration_files', { files: ['/etc/hosts bb'] }, 2);
  await looked();
  await looked();
  expect(await events()).toEqual([
    'The file /etc/hosts changed on node a.',
    '3 packages changed on node a: curl 8 was installed, openssl changed from 3.0.1 to 3.0.2, vim was removed.',
  ]);
});

describe('a fleet snapshot', () => {
  test('is unaffected by later changes', async () => {
    const wellMs = await check('ok');
    const badMs = await check('critical');
    await database.prisma.node.update({ where: { id: 'a' }, data: { memberOf: ['web'] } });
    await looked();
    const { nodes } = await past.fleet(wellMs);
    expect(nodes.map(({ id, groups, checks }) => [id, groups, checks.ok])).toEqual([
      ['a', ['linux'], 1],
      ['b', ['linux'], 0],
    ]);
    const [first] = (await past.fleet(badMs)).nodes;
    expect(first).toMatchObject({ id: 'a', checks: { ok: 0, critical: 1 }, groups: ['linux'] });
    expect((await past.fleet(clock.wallMs())).nodes[0]?.groups).toEqual(['web']);
  });

  test('reports when history starts and has no earlier data', async () => {
    const firstMs = await check('ok');
    expect(await past.fleet(START_MS)).toEqual({ atMs: START_MS, sinceMs: firstMs, nodes: [] });
  });

  test('has the node status at the exact time', async () => {
    await looked();
    const silentMs = clock.wallMs() + 1;
    const event = { nodeId: 'a', at: new Date(silentMs), state: 'down' };
    await database.prisma.nodeEvent.create({ data: event });
    expect((await past.fleet(silentMs)).nodes[0]).toMatchObject({ id: 'a', standing: 'down' });
    expect((await past.fleet(silentMs - 1)).nodes[0]?.standing).toBe('pending');
  });
});

describe('recorded history', () => {
  test('contains only changes', async () => {
    await check('ok');
    const before = await rowsOf();
    await looked();
    await looked();
    expect(await rowsOf()).toBe(before);
    await check('critical');
    expect(await rowsOf()).toBe(before + 1);
  });

  test('can be read at any point of a long history from few rows', async () => {
    const initial = Array.from({ length: 30 }, (_, key): [string, string] => [`${key}`, '']);
    const news: NewSnapshot[] = [];
    let before: Recorded | undefined;
    for (let at = 0; at < 200; at += 1) {
      const entries = new Map(before?.entries ?? initial);
      entries.set(`${at % 30}`, `${at}`);
      if (at % 7 === 0) entries.delete(`${at % 11}`);
      const changes = changesBetween(before?.entries ?? new Map(), entries);
      const about = { nodeId: 'a', part: 'facts', atMs: START_MS + at } as const;
      const one = { ...about, changes, entries, before };
      news.push(one);
      before = recordedAfter(one);
    }
    await addSnapshots(database, news);
    for (const { atMs, entries } of news.filter((_, at) => at % 17 === 0)) {
      const found = (await findSnapshots(database, 'facts', atMs)).get('a');
      expect(found?.entries).toEqual(entries);
      expect(found?.rows).toBeLessThanOrEqual(40);
    }
    // The next change builds on a loaded snapshot just as on a written one.
    expect((await findSnapshots(database, 'facts', START_MS + 1_000)).get('a')).toEqual(before);
  });

  test('continues seamlessly after a restart', async () => {
    const wellMs = await check('ok');
    const before = await rowsOf();
    await recorder.stop();
    recorder = startSnapshotRecorder({
      entries: createTimelineStore(database),
      bus: createBus(),
      database,
      clock,
      log: new QuietLog(),
      claim: HELD,
    });
    await looked();
    expect(await rowsOf()).toBe(before);
    await check('warning');
    expect((await past.fleet(wellMs)).nodes[0]?.checks.ok).toBe(1);
  });

  test('is retained for 400 days, including the state at the cutoff', async () => {
    await check('ok');
    const laterMs = await check('critical');
    for (const name of ['linux.a', 'linux.b', 'linux.c']) await check('ok', name);
    const full = await rowsOf();
    await expireSnapshots(database, clock.wallMs() + SNAPSHOT_RETENTION_MS);
    expect(await rowsOf()).toBeLessThan(full);
    expect((await past.fleet(clock.wallMs())).nodes[0]?.checks).toMatchObject({
      critical: 1,
      ok: 3,
    });
    expect((await past.fleet(laterMs)).nodes.every(({ checks }) => checks.ok === 0)).toBe(true);
  });
});

describe('a comparison', () => {
  test('of two nodes lists facts, packages and files by name', async () => {
    await facts('system', { os: { name: 'linux' }, virtual: false });
    await facts('packages', { installed: ['nginx 1.22', 'zsh 5.9'] });
    await facts('configuration_files', { files: ['/etc/hosts abc'] });
    const parts = await past.compare({ nodeId: 'a' }, { nodeId: 'b' });
    expect(partOf(parts, 'facts')?.differences).toEqual([
      { key: 'system.os.name', left: 'linux', right: null },
      { key: 'system.virtual', left: 'false', right: null },
    ]);
    expect(partOf(parts, 'packages')?.differences[0]).toEqual({
      ...{ key: 'nginx', left: '1.22', right: null },
    });
    expect(partOf(parts, 'files')?.differences[0]).toMatchObject({
      key: '/etc/hosts',
      left: 'abc',
    });
    expect(partOf(parts, 'groups')).toMatchObject({ total: 0, same: 1 });
  });

  test('of a node with its snapshot lists the changes', async () => {
    const wellMs = await check('ok');
    await check('critical');
    const parts = await past.compare({ nodeId: 'a', atMs: wellMs }, { nodeId: 'a' });
    expect(partOf(parts, 'checks')?.differences).toEqual([
      { key: 'linux.disk', left: 'ok', right: 'critical' },
    ]);
  });

  test('with a time without history reports no data instead of removals', async () => {
    await check('ok');
    const parts = await past.compare({ nodeId: 'a', atMs: START_MS }, { nodeId: 'a' });
    expect(partOf(parts, 'checks')?.isKnown).toEqual([false, true]);
  });

  test('with an unknown node is rejected', async () => {
    await expect(past.compare({ nodeId: 'a' }, { nodeId: 'x' })).rejects.toSatisfy(AppError.is);
  });

  test('of the fleet at two times lists the nodes and their changes', async () => {
    const wellMs = await check('ok');
    const badMs = await check('critical');
    await check('ok');
    expect(await past.changes(wellMs, badMs)).toMatchObject({
      total: 1,
      nodes: [
        {
          name: 'node a',
          counts: { checks: 1 },
          examples: [{ part: 'checks', key: 'linux.disk', from: 'ok', to: 'critical' }],
        },
      ],
    });
    expect((await past.changes(wellMs)).nodes).toEqual([]);
  });
});

test('historical rule status respects waivers and does not count stale nodes as compliant', async () => {
  const rule = { rules: 'linux.passwd', rule: 'its rights', since: new Date(0) };
  await database.prisma.nodeRule.createMany({
    data: [
      { ...rule, nodeId: 'a', state: 'drifted' },
      { ...rule, nodeId: 'b', state: 'compliant' },
    ],
  });
  const atMs = await looked();
  const at = new Date(atMs);
  await database.prisma.nodeEvent.create({ data: { nodeId: 'b', at, state: 'stale' } });
  const row = async () => (await past.compliance(atMs)).rows;
  expect(await row()).toMatchObject([
    { rules: 'linux.passwd', rule: 'its rights', counts: { drifted: 1, 'no-report': 1 } },
  ]);
  await database.prisma.ruleWaiver.create({
    data: {
      ...{ id: 'w', rules: 'linux.passwd', rule: '', nodeId: 'a', reason: 'x', owner: 'Ada' },
      ...{ createdBy: 'Ada', createdAt: at, expiresAt: new Date(atMs + MINUTE_MS) },
    },
  });
  expect(await row()).toMatchObject([{ counts: { waived: 1, drifted: 0 } }]);
  await database.prisma.ruleWaiver.update({ where: { id: 'w' }, data: { group: 'nobody' } });
  expect(await row()).toMatchObject([{ counts: { waived: 0, drifted: 1 } }]);
});

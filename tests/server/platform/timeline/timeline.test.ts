import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { OVERVIEW_EVENTS } from '@/app/(dashboard)/_components/overview-topics';
import {
  kindsOf,
  TIMELINE_KINDS,
  TIMELINE_TOPICS,
  type TimelineEntry,
  type TimelineFilter,
} from '@/common/fleet/timeline';
import { createBus } from '@/server/platform/live/bus';
import { createTimelineService } from '@/server/platform/timeline/timeline-service';
import { createTimelineStore, expireEntries } from '@/server/platform/timeline/timeline-store';
import { FakeClock } from '../../../support/fake-clock';
import { openTestDatabase, type TestDatabase } from '../../../support/test-database';

const clock = new FakeClock(Date.UTC(2026, 0, 1));
const bus = createBus();
let database: TestDatabase;
let service: ReturnType<typeof createTimelineService>;

beforeAll(async () => {
  database = await openTestDatabase();
  const entries = createTimelineStore(database);
  service = createTimelineService({ database, entries, bus, clock });
});
afterAll(() => database.close());
beforeEach(async () => {
  await database.reset();
  const node = { hostname: 'x', agentVersion: '' };
  await database.prisma.node.createMany({
    data: ['a', 'b'].map((id, index) => {
      return { ...node, id, name: `node ${id}`, publicKey: new Uint8Array(32).fill(index) };
    }),
  });
});

/** Writes entries at the given times without publishing events. */
async function write(times: readonly number[], nodeId: string | null = 'a'): Promise<void> {
  const entries = createTimelineStore(database);
  await database.transaction((sql) =>
    entries.add(
      sql,
      times.map((atMs, index) => {
        return { atMs, kind: 'clock-jumped', nodeId, actor: 'agent', text: `${atMs} ${index}` };
      }),
    ),
  );
}

const record = (text: string, nodeId: string | null = 'a') =>
  service.record({ kind: 'node-edited', nodeId, actor: 'Ada', text });

const textsOf = (entries: readonly TimelineEntry[]) => entries.map(({ text }) => text);

describe('the list', () => {
  test('words a remediation that an earlier release stored as what was done', async () => {
    const text = 'rule a.b c is fixed: account of user leaver: expected locked, found not locked';
    await service.record({ kind: 'rule-fixed', nodeId: 'a', actor: 'agent', text });
    expect(await service.list({ limit: 1 })).toMatchObject([
      { text, sentence: 'Locked the account leaver on node a.' },
    ]);
  });

  test('is newest first by event time, regardless of report time', async () => {
    await write([2_000, 1_000, 3_000]);
    expect(textsOf(await service.list({ limit: 10 }))).toEqual(['3000 2', '2000 0', '1000 1']);
  });

  test('uses the current node name and includes entries without a node', async () => {
    await write([1_000], null);
    await write([2_000], 'b');
    await database.prisma.node.update({ where: { id: 'b' }, data: { name: 'renamed' } });
    expect(await service.list({ limit: 10 })).toMatchObject([
      { nodeId: 'b', nodeName: 'renamed', atMs: 2_000 },
      { nodeId: null, nodeName: null, atMs: 1_000 },
    ]);
    expect(await service.list({ limit: 10, nodeId: 'a' })).toEqual([]);
  });

  test('paginates without gaps or duplicates, even with equal timestamps', async () => {
    await write([1_000, ...Array.from({ length: 20 }, () => 2_000), 3_000]);
    await write(
      Array.from({ length: 5 }, () => 2_000, 'b'),
      'b',
    );
    const seen: string[] = [];
    let before: string | undefined;
    for (;;) {
      const page = await service.list({ limit: 4, before, nodeId: 'a' });
      if (page.length === 0) break;
      seen.push(...page.map(({ id }) => id));
      before = page.at(-1)?.id;
    }
    const whole = await service.list({ limit: 200, nodeId: 'a' });
    expect(whole).toHaveLength(22);
    expect(seen).toEqual(whole.map(({ id }) => id));
  });

  test('is empty after an unknown cursor', async () => {
    await write([1_000]);
    expect(await service.list({ limit: 10, before: '999999999999999999' })).toEqual([]);
  });
});

describe('a filter', () => {
  const entry = { atMs: 1_000, kind: 'clock-jumped', nodeId: 'a', actor: 'agent' } as const;

  beforeEach(async () => {
    await database.prisma.node.update({
      where: { id: 'b' },
      data: { zone: 'lan', memberOf: ['web', 'debian'] },
    });
    await database.transaction((sql) =>
      createTimelineStore(database).add(sql, [
        { ...entry, text: 'clock of a' },
        { ...entry, nodeId: 'b', text: 'clock of b' },
        { ...entry, nodeId: 'b', atMs: 5_000, kind: 'rule-state', text: 'rule of b' },
        { ...entry, nodeId: null, atMs: 9_000, kind: 'user-signed-in', text: 'Ada signed in' },
      ]),
    );
  });

  test.each([
    [{}, ['Ada signed in', 'rule of b', 'clock of b', 'clock of a']],
    [{ topics: ['state'] }, ['clock of b', 'clock of a']],
    [{ topics: ['rule', 'login'] }, ['Ada signed in', 'rule of b']],
    [{ zone: 'lan' }, ['rule of b', 'clock of b']],
    [{ zone: 'default' }, ['clock of a']],
    [{ group: 'web & !redhat', topics: ['state'] }, ['clock of b']],
    [{ fromMs: 1_001, untilMs: 5_000 }, ['rule of b']],
  ] satisfies [TimelineFilter, string[]][])(
    '%j returns the matching entries',
    async (filter, texts) => {
      expect(textsOf(await service.list({ ...filter, limit: 10 }))).toEqual(texts);
    },
  );

  test('that is invalid reports the error position', async () => {
    await expect(service.list({ group: 'web &', limit: 10 })).rejects.toMatchObject({
      code: 'INVALID',
    });
  });

  test('also applies to live entries', async () => {
    const ended = new AbortController();
    const entries = service.watch({ zone: 'lan', topics: ['push'] }, null, ended.signal);
    const next = entries[Symbol.asyncIterator]().next();
    await record('of another zone', 'a');
    await service.record({ kind: 'node-silent', nodeId: 'b', actor: 'server', text: 'no push' });
    await record('of lan', 'b');
    expect((await next).value).toMatchObject({ text: 'of lan' });
    ended.abort();
  });
});

test('chart annotations include runs on a node and a single push among hundreds of runs', async () => {
  const entries = createTimelineStore(database);
  const about = { nodeId: 'a', actor: 'agent' };
  const runs = Array.from({ length: 250 }, (_, at) => {
    return { ...about, atMs: 2_000 + at, kind: 'execution' as const, text: `run ${at}` };
  });
  const push = { ...about, atMs: 1_000, kind: 'desired-state-applied' as const, text: 'push' };
  const other = { ...about, nodeId: 'b', atMs: 1, kind: 'execution' as const, text: '' };
  await database.transaction((sql) => entries.add(sql, [...runs, push, other]));
  const told = textsOf(await service.changes({ nodeIds: ['a'], fromMs: 0, toMs: 9_000 }));
  expect([told[0], told[1], told.at(-1), told.length]).toEqual(['push', 'run 50', 'run 249', 201]);
});

test('expired entries are deleted regardless of their number', async () => {
  await write([...Array.from({ length: 2_100 }, () => 1_000), 5_000]);
  await expireEntries(database, 5_000);
  expect(await service.list({ limit: 10 })).toHaveLength(1);
});

test('every kind belongs to one topic', () => {
  const told = kindsOf(TIMELINE_TOPICS);
  expect([...told].sort()).toEqual([...TIMELINE_KINDS].sort());
});

describe('watching', () => {
  /** The first `count` entries that a page would get, while `during` happens. */
  async function watched(
    count: number,
    lastId: string | null,
    during: () => Promise<unknown> = async () => undefined,
    nodeId?: string,
  ): Promise<string[]> {
    const ended = new AbortController();
    const entries = service.watch({ nodeId }, lastId, ended.signal)[Symbol.asyncIterator]();
    const texts: string[] = [];
    let next = entries.next();
    await during();
    while (texts.length < count) {
      const { value } = await next;
      texts.push(value.text);
      next = entries.next();
    }
    ended.abort();
    expect(await next).toEqual({ done: true, value: undefined });
    expect(bus.listenerCount).toBe(0);
    return texts;
  }

  const lastId = async () => (await service.list({ limit: 1 }))[0]?.id ?? '';

  test('yields new entries for one node or all nodes', async () => {
    await record('before');
    expect(await watched(2, null, () => Promise.all([record('one'), record('two', 'b')]))).toEqual([
      'one',
      'two',
    ]);
    const ofNode = async () => {
      await record('of b', 'b');
      await record('of nobody', null);
      await record('of a');
    };
    expect(await watched(1, null, ofNode, 'a')).toEqual(['of a']);
  });

  test('resumes after the last received entry without gaps or duplicates', async () => {
    await record('had');
    const had = await lastId();
    await record('missed 1');
    await record('missed 2');
    const during = async () => {
      await record('live 1');
      await record('live 2');
    };
    expect(await watched(4, had, during)).toEqual(['missed 1', 'missed 2', 'live 1', 'live 2']);
  });

  test('resumes without gaps after a large backlog', async () => {
    await record('had');
    const had = await lastId();
    await write(Array.from({ length: 1_300 }, (_, index) => 10_000 + index));
    const texts = await watched(1_301, had, () => record('live'));
    expect(new Set(texts).size).toBe(1_301);
    expect(texts[0]).toBe('10000 0');
    expect(texts).toContain('11299 1299');
    expect(texts).toContain('live');
  });

  test.each(['', 'x', '-1', '1e3', "1'; DROP TABLE", '9'.repeat(40), ' 1'])(
    'ignores the cursor %j and starts from now',
    async (garbage) => {
      await record('before');
      expect(await watched(1, garbage, () => record('now'))).toEqual(['now']);
    },
  );

  test('leaves no listener behind when the database fails', async () => {
    const entries = {
      ...createTimelineStore(database),
      since: () => Promise.reject(new Error('x')),
    };
    const failing = createTimelineService({ database, entries, bus, clock });
    const watch = failing.watch({}, '1', undefined)[Symbol.asyncIterator]();
    await expect(watch.next()).rejects.toThrow('x');
    expect(bus.listenerCount).toBe(0);
  });
});

test('Overview omits relay and collector events by kind, and the timeline keeps them', async () => {
  const kinds = ['member-changed', 'collector-state', 'member-died'] as const;
  for (const kind of kinds)
    await service.record({ kind, nodeId: 'a', actor: 'agent', text: 'became a relay' });
  const listed = async (filter: TimelineFilter) =>
    (await service.list({ limit: 20, ...filter })).map(({ kind }) => kind);
  expect(await listed(OVERVIEW_EVENTS)).toEqual(['member-died']);
  expect(await listed({})).toEqual(kinds.toReversed());
});

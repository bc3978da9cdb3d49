import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { MemberChange } from '@/common/fleet/member';
import {
  createMemberRecorder,
  expireMemberEvents,
  listMemberEvents,
} from '@/server/fleet/membership/member-event-store';
import { createTimelineStore } from '@/server/platform/timeline/timeline-store';
import { openTestDatabase, type TestDatabase } from '../../../support/test-database';
import { accusationOf, addMembers, idOf } from './reported-cluster';

let database: TestDatabase;
beforeAll(async () => {
  database = await openTestDatabase();
});
afterAll(() => database.close());
beforeEach(async () => {
  await database.reset();
  await addMembers(database, { 'web-1': 0, 'web-2': 0, 'web-3': 0, 'db-1': 0, 'db-2': 0 }, 10_000);
});

function changeOf(
  name: string,
  change: MemberChange['change'],
  more: Partial<MemberChange> = {},
): MemberChange {
  return {
    ...{ atMs: 5_000, id: idOf(name), name, zone: 'lan', change, detail: '', incarnation: 1 },
    ...{ accusations: [], ...more },
  };
}

const diedBy = (reporter: string, more: Parameters<typeof accusationOf>[2] = {}) =>
  changeOf('db-2', 'died', { accusations: [accusationOf('db-2', reporter, more)] });

/** @returns the added or updated timeline entries */
async function tell(witness: string, ...changes: MemberChange[]): Promise<string[]> {
  const record = createMemberRecorder(createTimelineStore(database));
  const told = await database.transaction((sql) => record(sql, idOf(witness), changes));
  return told.map(({ nodeName, text }) => `${nodeName ?? '-'} ${text}`);
}

async function timeline(): Promise<string[]> {
  const entries = await createTimelineStore(database).list({ limit: 50 });
  return entries.map(({ nodeName, text }) => `${nodeName ?? '-'} ${text}`);
}

describe('a member event', () => {
  test('appears once on the timeline, with all witnesses', async () => {
    await tell('web-1', diedBy('web-1', { helpers: [idOf('db-1')] }));
    expect(await timeline()).toEqual([
      'db-2 died: web-1 could not reach it, and indirect probes via db-1 failed',
    ]);
    expect(await tell('web-3', diedBy('web-3'))).toEqual([
      'db-2 died: web-1 and web-3 could not reach it, and indirect probes via db-1 failed',
    ]);
    expect(await tell('web-2', diedBy('web-1'))).toEqual([]);
    expect(await timeline()).toEqual([
      'db-2 died: web-1 and web-3 could not reach it, and indirect probes via db-1 failed',
    ]);
    const [event] = await listMemberEvents(database, { limit: 9 });
    expect(event?.witnesses).toEqual(['web-1', 'web-3', 'web-2']);
    expect(event?.accusations.map(({ accuser }) => accuser)).toEqual([
      idOf('web-1'),
      idOf('web-3'),
    ]);
  });

  test('has the names of the peers that probed the member', async () => {
    await tell('web-1', diedBy('web-2', { helpers: [idOf('db-1'), idOf('unenrolled')] }));
    await tell('web-1', changeOf('db-2', 'returned', { incarnation: 2 }));
    expect((await listMemberEvents(database, { limit: 9 })).map(({ names }) => names)).toEqual([
      {},
      { [idOf('web-2')]: 'web-2', [idOf('db-1')]: 'db-1' },
    ]);
  });

  test('describes the failed probes and truncates the list of names', async () => {
    const names = ['a', 'b', 'c', 'd', 'e', 'f'];
    await addMembers(database, Object.fromEntries(names.map((name) => [name, 0])), 0);
    const suspicions = [
      ...names.map((name, index) => accusationOf('db-2', name, { atMs: index })),
      accusationOf('db-2', 'web-1', { failure: 'refused', atMs: 9 }),
    ];
    expect(await tell('web-1', changeOf('db-2', 'died', { accusations: suspicions }))).toEqual([
      'db-2 died: web-1 found the host up but the agent not running; a, b, c, d and 2 more could not reach it',
    ]);
  });

  test('of another incarnation is a separate event', async () => {
    await tell('web-1', changeOf('db-2', 'died'));
    await tell('web-1', changeOf('db-2', 'returned', { incarnation: 2 }));
    await tell('web-1', changeOf('db-2', 'died', { incarnation: 2 }));
    expect(await timeline()).toEqual([
      'db-2 died: unreachable from its peers',
      'db-2 rejoined the cluster',
      'db-2 died: unreachable from its peers',
    ]);
  });

  test('from the initial view of a newly started agent is ignored', async () => {
    await tell('web-1', changeOf('db-2', 'joined'));
    expect(await tell('web-2', changeOf('db-2', 'joined', { incarnation: 7 }))).toEqual([]);
    expect(await tell('web-2', changeOf('db-2', 'returned', { incarnation: 8 }))).toEqual([]);
    expect(await timeline()).toEqual(['db-2 joined the cluster, zone lan']);
    await tell('web-1', changeOf('db-2', 'left', { incarnation: 8 }));
    expect(await tell('web-3', changeOf('db-2', 'joined', { incarnation: 9 }))).toHaveLength(1);
  });

  test('repeated in one report counts once', async () => {
    const change = changeOf('db-2', 'left');
    expect(await tell('web-1', change, change)).toEqual(['db-2 left the cluster']);
  });

  test('about an unenrolled member is reported by name', async () => {
    expect(await tell('web-1', changeOf('stranger', 'left'))).toEqual([
      '- stranger left the cluster',
    ]);
  });

  test('that was refuted appears in the history but not on the timeline', async () => {
    const change = changeOf('db-2', 'suspected', { accusations: [accusationOf('db-2', 'web-1')] });
    expect(await tell('web-1', change, changeOf('db-2', 'refuted', { incarnation: 2 }))).toEqual(
      [],
    );
    const events = await listMemberEvents(database, { nodeId: idOf('db-2'), limit: 9 });
    expect(events.map(({ change: what }) => what)).toEqual(['refuted', 'suspected']);
  });

  test('expires only after its retention period', async () => {
    await tell('web-1', changeOf('db-2', 'left', { atMs: 1 }), changeOf('db-1', 'left'));
    await expireMemberEvents(database, 5_000);
    expect((await listMemberEvents(database, { limit: 9 })).map(({ name }) => name)).toEqual([
      'db-1',
    ]);
  });
});

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { groupsInOrder } from '@/common/fleet/node';
import { saveMemberOf } from '@/server/fleet/nodes/node-group-store';
import { FakeClock } from '../../../support/fake-clock';
import {
  actorFor,
  admin,
  startTestServer,
  type TestServer,
  viewer,
} from '../../../support/test-server';
import { addNodes } from './fleet';

const clock = new FakeClock(Date.now());
let server: TestServer;
beforeAll(async () => {
  server = await startTestServer({ clock });
  await addNodes(server, [{ id: 'a' }, { id: 'b' }, { id: 'c' }, { id: 'd' }], clock.wallMs());
});
afterAll(() => server[Symbol.asyncDispose]());

const nothing = { displayName: '', groups: [], collectorIntervalsMs: {} };

const membership = (group: string, source: string) => {
  return { group, source, detector: '', sinceMs: 1 };
};

test('assigned and configured groups are shown before detected ones', async () => {
  await addNodes(server, [{ id: 'm', groups: ['prod'] }], clock.wallMs());
  const json = { memberships: [membership('debian', 'detected'), membership('web', 'configured')] };
  await server.database.prisma.nodeDocument.create({
    data: { nodeId: 'm', kind: 'groups', key: '', json, at: new Date(), epoch: 'e', sequence: 1 },
  });
  await saveMemberOf(server.database, 'm');
  const { nodes } = server.as(viewer);
  const shown = [...(await nodes.list({ ids: ['m'] })).rows, await nodes.find({ nodeId: 'm' })];
  expect(shown.map(groupsInOrder)).toEqual([
    ['prod', 'web', 'debian'],
    ['prod', 'web', 'debian'],
  ]);
});

describe('a bulk group change', () => {
  const find = (nodeId: string) => server.as(viewer).nodes.find({ nodeId });

  test('keeps other settings, skips unchanged nodes, and is recorded and audited', async () => {
    const { nodes } = server.as(admin);
    await addNodes(server, [{ id: 'e' }, { id: 'f', groups: ['shop'] }], clock.wallMs());
    const settings = { displayName: 'Till', collectorIntervalsMs: { disk: 60_000 } };
    await nodes.edit({ nodeId: 'e', groups: ['web'], ...settings });
    expect(await nodes.addToGroup({ group: 'shop', nodeIds: ['e', 'f', 'e'] })).toEqual({
      changed: ['Till'],
      stillMembers: [],
    });
    const groups = ['shop', 'web'];
    expect(await find('e')).toMatchObject({ ...settings, groups, desiredRevision: 2 });
    expect(await find('f')).toMatchObject({ groups: ['shop'], desiredRevision: 0 });
    expect(await server.as(viewer).timeline.list({ nodeId: 'e', limit: 1 })).toMatchObject([
      { actor: admin.name, text: 'groups are now shop, web' },
    ]);
    const { entries } = await server.services.audit.list({ action: 'node.edit', limit: 1 });
    expect(entries).toMatchObject([
      { target: 'node:e', before: { groups: ['web'] }, after: { groups } },
    ]);
  });

  test('names the nodes that a detector keeps in the group', async () => {
    const members = [
      { id: 'g', groups: ['redis', 'web'] },
      { id: 'h', groups: ['redis'] },
      { id: 'i', detected: ['redis'] },
    ];
    await addNodes(server, members, clock.wallMs());
    const json = { memberships: [membership('redis', 'detected')] };
    await server.database.prisma.nodeDocument.create({
      data: { nodeId: 'h', kind: 'groups', key: '', json, at: new Date(), epoch: 'e', sequence: 1 },
    });
    expect(
      await server.as(admin).nodes.removeFromGroup({ group: 'redis', nodeIds: ['g', 'h', 'i'] }),
    ).toEqual({ changed: ['g', 'h'], stillMembers: ['h', 'i'] });
    expect(await find('g')).toMatchObject({ groups: ['web'], memberOf: ['web'] });
  });

  test('changes no node if one is unknown or full, or the name is invalid', async () => {
    const full = Array.from({ length: 64 }, (_, at) => `g${at}`);
    await addNodes(server, [{ id: 'j' }, { id: 'k', groups: full }], clock.wallMs());
    const add = (group: string, other: string) =>
      server.as(admin).nodes.addToGroup({ group, nodeIds: ['j', other] });
    await expect(add('shop', 'gone')).rejects.toThrow('Node gone not found.');
    await expect(add('shop', 'k')).rejects.toThrow('k already has the maximum of 64');
    await expect(add('Shop 1', 'j')).rejects.toThrow('lowercase letters');
    expect(await find('j')).toMatchObject({ groups: [], desiredRevision: 0 });
  });
});

describe('the owner and note', () => {
  const edit = (fields: { owner?: string; note?: string }) =>
    server.as(admin).nodes.edit({ nodeId: 'o', ...nothing, ...fields });
  beforeAll(() => addNodes(server, [{ id: 'o' }], clock.wallMs()));

  test('are kept by an edit that omits them, and removed by an empty text', async () => {
    const fields = { owner: 'Shop <team>', note: 'Drain it first.\nThen reboot.' };
    await edit(fields);
    await server.as(admin).nodes.addToGroup({ group: 'shop', nodeIds: ['o'] });
    expect(await edit({})).toMatchObject(fields);
    expect(await edit({ owner: ' ' })).toMatchObject({ ...fields, owner: '' });
    const entries = await server.as(viewer).timeline.list({ nodeId: 'o' });
    expect(entries.at(-1)?.text).toBe('owner is now “Shop <team>”; note was changed');
  });

  test.each([
    [{ owner: 'a\nb' }, 'The owner must be a single line.'],
    [{ owner: 'a'.repeat(129) }, 'at most 128 characters'],
    [{ note: 'a\u001bb' }, 'must not contain control characters'],
    [{ note: 'a'.repeat(1_001) }, 'at most 1000 characters'],
  ])('reject invalid text (%#)', async (fields, message) => {
    await expect(edit(fields)).rejects.toThrow(message);
  });
});

describe('an edit', () => {
  test('is stored sorted and deduplicated, and increments the revision', async () => {
    const edited = await server.as(admin).nodes.edit({
      nodeId: 'a',
      displayName: '  Front door ',
      groups: ['web', 'prod', 'web'],
      collectorIntervalsMs: { disk: 60_000 },
    });
    expect(edited).toMatchObject({
      name: 'Front door',
      displayName: 'Front door',
      hostname: 'a',
      groups: ['prod', 'web'],
      collectorIntervalsMs: { disk: 60_000 },
      desiredRevision: 1,
    });
    expect(await server.as(viewer).nodes.find({ nodeId: 'a' })).toEqual(edited);
    const plain = await server.as(admin).nodes.edit({ nodeId: 'a', ...nothing });
    expect(plain).toMatchObject({ name: 'a', displayName: '', groups: [], desiredRevision: 2 });
  });

  test('of groups applies immediately, alongside detected groups', async () => {
    const json = { memberships: [membership('redis', 'detected'), membership('old', 'given')] };
    await server.database.prisma.nodeDocument.create({
      data: { nodeId: 'd', kind: 'groups', key: '', json, at: new Date(), epoch: 'e', sequence: 1 },
    });
    const memberOf = async () =>
      (await server.database.prisma.node.findUniqueOrThrow({ where: { id: 'd' } })).memberOf;
    await server.as(admin).nodes.edit({ nodeId: 'd', ...nothing, groups: ['web', 'redis'] });
    expect(await memberOf()).toEqual(['redis', 'web']);
    await server.as(admin).nodes.edit({ nodeId: 'd', ...nothing });
    expect(await memberOf()).toEqual(['redis']);
  });

  test('appears on the timeline with the change and its author', async () => {
    await server.as(admin).nodes.edit({
      nodeId: 'b',
      displayName: 'Bee',
      groups: ['x'],
      collectorIntervalsMs: { disk: 60_000 },
    });
    await server.as(admin).nodes.edit({ nodeId: 'b', ...nothing });
    await server.as(admin).nodes.edit({ nodeId: 'b', ...nothing });
    const entries = await server.as(viewer).timeline.list({ nodeId: 'b' });
    expect(entries.map(({ actor, text }) => `${actor}: ${text}`)).toEqual([
      'Ada: saved without changes',
      'Ada: display name is now “b”; groups are now none; collector intervals are now the pack defaults',
      'Ada: display name is now “Bee”; groups are now x; collector intervals are now disk every 60 s',
    ]);
    expect(entries[0]).toMatchObject({ kind: 'node-edited', nodeId: 'b', nodeName: 'b' });
  });

  test('of an unknown node returns NOT_FOUND, as does a read', async () => {
    const missing = { code: 'NOT_FOUND', message: 'Node zzz not found.' };
    const edit = server.as(admin).nodes.edit({ nodeId: 'zzz', ...nothing });
    await expect(edit).rejects.toMatchObject(missing);
    await expect(server.as(viewer).nodes.find({ nodeId: 'zzz' })).rejects.toMatchObject(missing);
  });

  test.each([
    [{ groups: ['Web'] }],
    [{ groups: ['with space'] }],
    [{ groups: [''] }],
    [{ displayName: 'x'.repeat(129) }],
    [{ displayName: 'a\0b' }],
    [{ displayName: 'two\nlines' }],
    [{ collectorIntervalsMs: { disk: 10 } }],
    [{ collectorIntervalsMs: { disk: 1e12 } }],
    [{ collectorIntervalsMs: { 'no collector': 1_000 } }],
  ])('is rejected when invalid: %j', async (change) => {
    const edit = server.as(admin).nodes.edit({ nodeId: 'c', ...nothing, ...change });
    await expect(edit).rejects.toMatchObject({ code: 'BAD_REQUEST' });
    expect(await server.as(viewer).nodes.find({ nodeId: 'c' })).toMatchObject({
      desiredRevision: 0,
    });
  });

  test('loses no revision under concurrency', async () => {
    const edits = Array.from({ length: 8 }, (_, index) =>
      server.as(admin).nodes.edit({ nodeId: 'c', ...nothing, displayName: `name ${index}` }),
    );
    const revisions = (await Promise.all(edits)).map(({ desiredRevision }) => desiredRevision);
    expect(revisions.sort()).toEqual([1, 2, 3, 4, 5, 6, 7, 8]);
    const entries = await server.as(viewer).timeline.list({ nodeId: 'c' });
    expect(entries).toHaveLength(8);
  });
});

test('re-enrolling a key creates no duplicate node or event', async () => {
  const node = { id: 'again', hostname: 'again', publicKey: new Uint8Array(32).fill(7) };
  for (let time = 0; time < 3; time++) await server.services.nodes.enrol(node);
  const { total } = await server.as(viewer).nodes.list({ query: 'again' });
  expect(total).toBe(1);
  const entries = await server.as(viewer).timeline.list({ nodeId: 'again' });
  expect(entries.map(({ kind, actor }) => `${actor} ${kind}`)).toEqual(['server node-enrolled']);
});

describe('watching nodes', () => {
  const edit = (nodeId: string, displayName: string) =>
    server.services.nodes.edit({ nodeId, ...nothing, displayName }, actorFor(admin, clock));

  async function firstOf(nodeIds: readonly string[] | undefined, change: () => Promise<unknown>) {
    const ended = new AbortController();
    const rows = server.services.nodes.watch(nodeIds, ended.signal)[Symbol.asyncIterator]();
    const first = rows.next();
    await change();
    const { value } = await first;
    ended.abort();
    let isDone = false;
    const last = rows.next().finally(() => {
      isDone = true;
    });
    while (!isDone) await clock.advance(100);
    expect(await last).toEqual({ done: true, value: undefined });
    return value;
  }

  test('yields the changed row and ends on abort', async () => {
    const row = await firstOf(undefined, () => edit('a', 'Anna'));
    expect(row).toMatchObject({ id: 'a', name: 'Anna' });
  });

  test('yields only the requested nodes', async () => {
    const row = await firstOf(['b'], async () => {
      await edit('a', 'Anton');
      await clock.advance(1_000);
      await edit('b', 'Berta');
      await clock.advance(1_000);
    });
    expect(row).toMatchObject({ id: 'b', name: 'Berta' });
  });

  test('coalesces changes to a node into its current row', async () => {
    const ended = new AbortController();
    const rows = server.services.nodes.watch(['a'], ended.signal)[Symbol.asyncIterator]();
    const first = rows.next();
    await edit('a', 'first');
    expect((await first).value).toMatchObject({ id: 'a' });
    const second = rows.next();
    for (const name of ['second', 'third', 'fourth']) await edit('a', name);
    await clock.advance(500);
    expect((await second).value).toMatchObject({ name: 'fourth' });
    ended.abort();
  });
});

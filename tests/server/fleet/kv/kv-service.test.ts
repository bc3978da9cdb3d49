import { afterAll, beforeAll, expect, test } from 'vitest';
import { kvHandlers } from '@/agent/api/requests/kv-handlers';
import { RequestDispatcher, type RequestHandlers } from '@/agent/api/requests/request-dispatcher';
import type { User } from '@/common/admin/user';
import type { Actor } from '@/server/platform/actor';
import { type KvMember, KvRig } from '../../../agent/cluster/kv/kv-rig';
import { actorFor, startTestServer, type TestServer, viewer } from '../../../support/test-server';
import { addUser, Browser } from '../../access/auth/browser';
import { startTestAgent, type TestAgent } from '../../ingest/test-agent';

const operator: User = { ...viewer, id: 'u3', name: 'Olga', role: 'operator', grants: ['enforce'] };

let server: TestServer;
let agent: TestAgent;
let rig: KvRig;
let member: KvMember;
beforeAll(async () => {
  server = await startTestServer();
  agent = await startTestAgent(server);
  rig = new KvRig();
  member = rig.join('one');
  const { clock, log } = agent;
  const answerers: RequestHandlers = kvHandlers(
    () => member.keyValues.store,
    () => member.keyValues.zone,
  );
  const questions = new RequestDispatcher({ answerers, answers: 'all', clock, log });
  agent.uplink.onRequest((asked) => questions.answer(asked));
  await agent.until('the agent listens', async () => {
    const { kv } = server.services;
    return kv.list(agent.nodeId, '').then(
      () => true,
      () => false,
    );
  });
});
afterAll(async () => {
  await agent?.[Symbol.asyncDispose]();
  await server?.[Symbol.asyncDispose]();
  rig?.[Symbol.dispose]();
});

const at = (key: string) => ({ nodeId: agent.nodeId, key });

test('writes go to an agent of the zone and are audited with the previous value', async () => {
  const { kv } = server.as(operator);
  expect(await kv.get(at('web/weight'))).toBeNull();
  const first = await kv.put({ ...at('web/weight'), value: '10', version: 'none' });
  expect(member.values).toEqual({ 'web/weight': '10' });
  await kv.put({ ...at('web/weight'), value: '20', ttlMs: 60_000 });
  const late = kv.put({ ...at('web/weight'), value: '30', version: first?.version });
  await expect(late).rejects.toMatchObject({
    code: 'CONFLICT',
    message: expect.stringMatching(/it is "20", version .* "30" was not written/),
  });
  await kv.delete(at('web/weight'));
  expect(member.values).toEqual({});
  await expect(kv.delete(at('web/weight'))).rejects.toMatchObject({ code: 'NOT_FOUND' });

  const { entries } = await server.services.audit.list({ action: 'kv.put', limit: 10 });
  expect(entries.map(({ before, after }) => [before, after])).toContainEqual([
    { value: '10' },
    { value: '20' },
  ]);
});

test('a value names the user who wrote it, until a host overwrites it', async () => {
  await server.as(operator).kv.put({ ...at('authored'), value: '1' });
  const { kv } = server.as(viewer);
  const authors = async () => {
    const { records } = await kv.list({ nodeId: agent.nodeId, prefix: 'authored' });
    return [await kv.get(at('authored')), ...records].map((one) => [one?.value, one?.author]);
  };
  expect(await authors()).toEqual([
    ['1', 'Olga'],
    ['1', 'Olga'],
  ]);
  member.store.put('authored', '2');
  expect(await authors()).toEqual([
    ['2', undefined],
    ['2', undefined],
  ]);
});

test('a list truncates long values and counts omitted entries', async () => {
  for (let number = 0; number < 160; number++) member.store.put(`many/${number}`, 'x'.repeat(300));
  const list = await server.as(viewer).kv.list({ nodeId: agent.nodeId, prefix: 'many/' });
  expect(list).toMatchObject({ zone: 'default', more: 10 });
  expect(list.records[0]?.value).toHaveLength(200);
  const whole = await server.as(viewer).kv.get(at('many/0'));
  expect(whole?.value).toHaveLength(300);
});

test('writing generator inputs requires the enforce permission and reauthentication', async () => {
  const { clock, kv } = server.services;
  const write = { key: 'ruled', value: 'x' };
  const by = actorFor(operator, clock);
  const old = { ...by, source: { ...by.source, provenMs: clock.wallMs() - 301_000 } } as Actor;
  const plain = server.as({ ...operator, grants: [] }).kv;
  await expect(plain.put({ nodeId: agent.nodeId, ...write })).rejects.toThrow('"enforce"');
  await expect(plain.delete(at('ruled'))).rejects.toThrow('"enforce"');
  await expect(kv.put(agent.nodeId, write, old)).rejects.toThrow('Confirm with your password');
  expect(member.store.get('ruled')).toBeUndefined();
});

test('a value of the maximum size is accepted, including from the UI', async () => {
  const user = await addUser(server, 'Olga', 'operator');
  await server.database.query(`UPDATE "User" SET grants = '{enforce}' WHERE id = $1`, [user.id]);
  const browser = new Browser(server);
  await browser.signIn(user.email);
  const value = '"\n'.repeat(32_768);
  const answer = await fetch(`${server.url}/api/trpc/kv.put`, {
    method: 'POST',
    headers: { cookie: browser.cookie, origin: server.url, 'content-type': 'application/json' },
    body: JSON.stringify({ json: { ...at('long'), value } }),
  });
  await answer.arrayBuffer();
  expect([answer.status, member.store.get('long')?.value.length]).toEqual([200, value.length]);
});

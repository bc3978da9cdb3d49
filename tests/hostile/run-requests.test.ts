import { afterAll, beforeAll, expect, test } from 'vitest';
import { ruleOperations } from '@/agent/api/operations';
import { RequestDispatcher } from '@/agent/api/requests/request-dispatcher';
import { ruleHandlers } from '@/agent/api/requests/rule-handlers';
import type { Role } from '@/common/admin/user';
import { ComplianceRig } from '../agent/compliance/compliance-rig';
import { signedIn } from '../server/access/auth/browser';
import { startTestAgent, type TestAgent } from '../server/ingest/test-agent';
import { apiToken } from '../support/api-token';
import { startTestServer, type TestServer } from '../support/test-server';
import { chance, SEED, TIMES } from './support/chance';

type Credentials = Record<string, string>;

let server: TestServer;
let agent: TestAgent;
let rig: ComplianceRig;
let mender: Credentials;
/** Requests that reached the node. */
let heard = 0;
let afterAnswer = () => {};
let people = 0;

const GRANT = `UPDATE "User" SET grants = '{enforce}' WHERE id = $1`;
/**
 * A long run exceeds the five-minute reauthentication window, after which all requests would fail.
 */
const STAYS_PROVEN = `UPDATE "Session" SET "provenAt" = now() + interval '1 day' WHERE "userId" = $1`;
/** Ways to invalidate an otherwise sufficient session. */
const ENDS = [
  `UPDATE "User" SET grants = '{exec}' WHERE id = $1`,
  `UPDATE "User" SET role = 'viewer' WHERE id = $1`,
  `UPDATE "User" SET "disabledAt" = now() WHERE id = $1`,
  `UPDATE "Session" SET "provenAt" = now() - interval '301 seconds' WHERE "userId" = $1`,
  `UPDATE "Session" SET "expiresAt" = now() - interval '1 second' WHERE "userId" = $1`,
  `DELETE FROM "Session" WHERE "userId" = $1`,
];

async function session(role: Role, ...changes: string[]): Promise<Credentials> {
  await server.database.query('DELETE FROM "LoginTry"');
  const { user, browser } = await signedIn(server, `P${people++}`, role);
  for (const change of [STAYS_PROVEN, ...changes]) await server.database.query(change, [user.id]);
  return { cookie: browser.cookie };
}

/** @returns the HTTP status */
async function ask(credentials: Credentials, rules: string, nodeId = agent.nodeId) {
  const answer = await fetch(`${server.url}/api/trpc/compliance.enforce`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', origin: server.url, ...credentials },
    body: JSON.stringify({ json: { nodeId, rules } }),
  });
  await answer.text();
  return answer.status;
}

/** Its command writes a line each time that it runs. */
const counting = (name: string, shell = 'sh', creates = name) => `summary: x
mode: enforce
rule:
  command: {run: [${shell}, -c, "echo ran >>${rig.machine.at(name)}"], creates: /${creates}}
`;

const listens = () => agent.until('it listens', async () => (await ask(mender, 'kept')) === 200);

beforeAll(async () => {
  server = await startTestServer();
  agent = await startTestAgent(server);
  rig = new ComplianceRig('enforce: [command]\nexec: [sh]\n');
  rig.load({
    kept: counting('kept', 'sh', 'etc'),
    wanted: counting('wanted'),
    replayed: counting('replayed'),
    unlisted: counting('unlisted', '/bin/sh'),
    unguarded: counting('unguarded', 'sh', 'never'),
  });
  const { clock, log } = rig;
  const answerers = ruleHandlers(ruleOperations(rig.open));
  const questions = new RequestDispatcher({ answerers, answers: 'all', clock, log });
  agent.uplink.onRequest((asked) => {
    heard += 1;
    return questions.answer(asked).finally(afterAnswer);
  });
  mender = await session('operator', GRANT);
  await listens();
});
afterAll(async () => {
  await agent?.[Symbol.asyncDispose]();
  await server?.[Symbol.asyncDispose]();
  await rig?.stop();
});

test(`no forged, expired or unauthorised request reaches a node (seed ${SEED})`, {
  timeout: 60_000 * TIMES,
}, async () => {
  const luck = chance();
  const known: Credentials[] = [
    {},
    await session('admin'),
    { authorization: `Bearer ${await apiToken(server, ['*:read', '*:write'])}` },
    { ...mender, origin: 'https://elsewhere.example.org' },
  ];
  for (const end of ENDS) known.push(await session('operator', GRANT, end));
  const { cookie = '' } = mender;
  const forged = () => [
    { cookie: cookie.replace(/=\w{16}/, `=${luck.bytes(8).toString('hex')}`) },
    {
      cookie: cookie.replace(
        /(=\w+\.)[^;]+/,
        `$1${encodeURIComponent(luck.bytes(32).toString('base64'))}`,
      ),
    },
    { authorization: `Bearer ${luck.bytes(32).toString('hex')}` },
  ];
  const before = heard;
  for (let round = 0; round < 10 * TIMES; round += 1) {
    const statuses = await Promise.all([...known, ...forged()].map((each) => ask(each, 'wanted')));
    expect(statuses.filter((status) => ![401, 403, 429].includes(status))).toEqual([]);
  }
  expect([heard, rig.machine.text('/wanted')]).toEqual([before, undefined]);
  await ask(mender, 'wanted');
  expect(rig.machine.text('/wanted')).toBe('ran\n');
});

test('a repeated request runs its command once, whether immediate or delayed', async () => {
  await Promise.all(Array.from({ length: 8 }, () => ask(mender, 'replayed')));
  expect(await ask(mender, 'replayed')).toBe(200);
  expect(rig.machine.text('/replayed')).toBe('ran\n');
});

test('a request for another node does not reach this one', async () => {
  await using other = await startTestAgent(server, 'other');
  const answer = { is: 'json', json: '[]' } as const;
  other.uplink.onRequest(async (asked) => ({ id: (asked as { id: string }).id, answer }));
  const before = heard;
  await other.until('it answers', async () => (await ask(mender, 'kept', other.nodeId)) === 200);
  expect(heard).toBe(before);
});

test('only commands on the host allowlist can run', async () => {
  expect(await ask(mender, 'unlisted')).toBe(200);
  expect(rig.machine.text('/unlisted')).toBeUndefined();
});

test('a request whose response is lost is not resent to the node', async () => {
  afterAnswer = () => agent.cut();
  expect(await ask(mender, 'unguarded')).not.toBe(200);
  afterAnswer = () => {};
  await listens();
  expect(rig.machine.text('/unguarded')).toBe('ran\n');
});

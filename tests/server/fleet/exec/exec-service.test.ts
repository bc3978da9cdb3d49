import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { RequestDispatcher } from '@/agent/api/requests/request-dispatcher';
import { Executor } from '@/agent/cluster/exec/executor';
import type { User } from '@/common/admin/user';
import { fingerprintOf } from '@/common/node/ed25519';
import { systemClock } from '@/common/node/system-clock';
import { addEvidence } from '@/server/alerting/incidents/evidence-store';
import { clockOfTest } from '../../../support/clock-of-test';
import { startTestServer, type TestServer, viewer } from '../../../support/test-server';
import { startTestAgent, type TestAgent } from '../../ingest/test-agent';

const operator: User = { ...viewer, id: 'u3', name: 'Olga', role: 'operator', grants: ['exec'] };
const directory = mkdtempSync(join(tmpdir(), 'opsbro-exec-'));
const logFile = join(directory, 'app.log');
const clock = clockOfTest(afterAll);

let server: TestServer;
let agent: TestAgent;
beforeAll(async () => {
  server = await startTestServer();
  agent = await startTestAgent(server);
  writeFileSync(logFile, 'one\ntwo\n');
  const { log, nodeId } = agent;
  const { rows } = await server.database.query<{ publicKey: Uint8Array }>(
    'SELECT "publicKey" FROM "ServerKey"',
  );
  const executor = new Executor({
    ...{ clock, log, nodeId, searchPath: process.env.PATH ?? '' },
    config: {
      dataDirectory: directory,
      exec: { allow: ['echo *', 'sleep *'], masterKeyFile: '' },
      logs: { units: [], files: [logFile] },
    },
    trustedKeys: () => rows.map(({ publicKey }) => fingerprintOf(publicKey)),
  });
  const requests = new RequestDispatcher({
    ...{ answers: 'all', clock: systemClock, log },
    answerers: {
      exec: ({ call }) => executor.handle('server', call),
      presence: () => true,
      modules: () => ({ modules: [], raft: null, allowedCommands: ['echo *'] }),
    },
  });
  agent.uplink.onRequest((asked) => requests.answer(asked));
  await agent.until('the agent accepts requests', () =>
    server.services.requests.ask(nodeId, { ask: 'presence' }).then(Boolean, () => false),
  );
});
afterAll(async () => {
  await agent?.[Symbol.asyncDispose]();
  await server?.[Symbol.asyncDispose]();
  rmSync(directory, { recursive: true, force: true });
});

test('a run is signed by the server, returns its output and is audited', async () => {
  const { exec } = server.as(operator);
  const nodeIds = (await exec.targets({ groups: '*' })).map(({ id }) => id);
  const run = await exec.start({ nodeIds, words: ['echo', 'hello'] });
  const groups = [{ state: 'ok', stdout: 'hello\n', nodes: [{ id: agent.nodeId }] }];
  await expect.poll(() => exec.get(run)).toMatchObject({ isFinished: true, groups });
  const { entries } = await server.services.audit.list({ action: 'exec.finish', limit: 10 });
  expect(entries).toMatchObject([{ actorName: 'Olga', targetName: 'echo hello' }]);
});

test('a run can be cancelled, and an unknown target stops it from starting', async () => {
  const { exec } = server.as(operator);
  const words = ['sleep', '600'];
  await expect(exec.start({ nodeIds: [agent.nodeId, 'gone'], words })).rejects.toThrow('not found');
  const run = await exec.start({ nodeIds: [agent.nodeId], words });
  await exec.cancel(run);
  await expect.poll(() => exec.get(run)).toMatchObject({ groups: [{ state: 'cancelled' }] });
});

test('logs are limited to the sources that the node allows', async () => {
  const { exec } = server.as(operator);
  const { nodeId } = agent;
  expect(await exec.logs({ nodeId, source: logFile, search: 'TWO' })).toMatchObject({
    text: 'two\n',
  });
  await expect(exec.logs({ nodeId, source: join(directory, 'other') })).rejects.toThrow(
    'logs.files',
  );
});

test('captured log lines are stored once and can be read', async () => {
  const log = { source: 'shop', lines: ['out of memory'] };
  const evidence = { atMs: 1, check: 'linux.services', item: null, processes: null, log };
  await addEvidence(server.database, agent.nodeId, [evidence, evidence]);
  const { exec } = server.as(operator);
  expect(await exec.capturedLog({ evidenceId: '1' })).toEqual(log);
  await expect(exec.capturedLog({ evidenceId: '2' })).rejects.toThrow('not found');
});

test('even an admin needs the exec permission', async () => {
  const { exec } = server.as({ ...operator, role: 'admin', grants: ['enforce'] });
  for (const call of [
    () => exec.start({ nodeIds: [agent.nodeId], words: ['echo', 'x'] }),
    () => exec.list(),
    () => exec.allowlists({ groups: '*' }),
    () => exec.capturedLog({ evidenceId: '1' }),
    () => exec.get({ id: 'x' }),
    () => exec.cancel({ id: 'x' }),
    () => exec.logs({ nodeId: agent.nodeId }),
  ]) {
    await expect(call()).rejects.toThrow('"exec" permission');
  }
});

test('a node is targeted by name or ID', async () => {
  const { exec } = server.as(operator);
  const all = await exec.targets({ groups: '*' });
  for (const groups of [`node::${all[0]?.name}`, `node::${agent.nodeId} | web`, '!role::web.shop'])
    expect(await exec.targets({ groups })).toEqual(all);
  for (const groups of ['node::other', `!node::${agent.nodeId}`, 'role::web.shop'])
    expect(await exec.targets({ groups })).toEqual([]);
});

test('a review says that an agent in a container can allow no command', async () => {
  const change = (operation: string) =>
    server.database.query(`UPDATE "Node" SET capabilities = ${operation}`);
  await change(`coalesce(capabilities, '[]') || '["in-container"]'`);
  const found = await server.as(operator).exec.allowlists({ groups: '*' });
  await change(`capabilities - 'in-container'`);
  expect(found).toMatchObject([{ allow: [], isInContainer: true }]);
});

test('the allowlist of a node is shown for a review, but not to viewers', async () => {
  expect(await server.as(operator).exec.allowlists({ groups: '*' })).toMatchObject([
    { allow: ['echo *'] },
  ]);
  expect(await server.as(viewer).exec.modules({ nodeId: agent.nodeId })).toEqual({
    modules: [],
    raft: null,
  });
});

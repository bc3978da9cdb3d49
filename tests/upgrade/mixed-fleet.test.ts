import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { VERSION } from '@/common/base/version';
import type { AgentUnderTest } from './support/agent-under-test';
import { Deployment } from './support/deployment';
import { CURRENT, RELEASE_1, RELEASE_2 } from './support/paths';
import { createAccounts, createChannel } from './support/populate';
import { monitorState, STOCK_PACK } from './support/populate-release-2';
import { runCli, type Untyped } from './support/processes';
import type { ServerUnderTest } from './support/server-under-test';
import { writeFiles } from './support/write-files';

// The tests are consecutive steps of one fleet's upgrade.
const deployment = new Deployment();
const first = deployment.agent(RELEASE_1.installation, 'first');
const second = deployment.agent(RELEASE_2.installation, 'second');
const scope = 'global';
const check = 'stock.level';
let server: ServerUnderTest;
let nodeId: string;

const byName = (rows: Untyped[]) => Object.fromEntries(rows.map((row) => [row.name, row]));
const nodes = async () => byName(await server.query('packs.nodes', { scope }));
const alerts = async () => (await server.query('alerts.list', { check: 'packs.deployment' })).rows;
const notifications = () => deployment.webhooks.map(({ body }) => body).join('\n');
const override = (target: object, values: object) =>
  server.mutate('packs.setThresholds', { check, scope: target, values });

async function push(files: Parameters<typeof writeFiles>[1], ...flags: string[]) {
  const folder = join(deployment.directory, crypto.randomUUID());
  await server.cli('packs', 'pull', folder);
  writeFiles(folder, files);
  return runCli(
    CURRENT,
    ['server', 'packs', 'push', folder, '--reason', 'test', ...flags],
    server.variables,
  );
}

async function upgrade(agent: AgentUnderTest): Promise<void> {
  await agent.stop();
  agent.installation = CURRENT;
  await agent.start();
}

beforeAll(async () => {
  server = await deployment.server(CURRENT, 'server');
  await server.start();
  await createAccounts(server);
  await createChannel(server, await deployment.receiveWebhooks());
  const { joinString } = await server.mutate('enrolment.create', { note: 'fleet', usesMax: 2 });
  ({ nodeId } = await first.join(joinString));
  await second.join(joinString);
  await Promise.all([first.start(), second.start()]);
  await server.push(STOCK_PACK);
});

afterAll(() => deployment.close());

test('the server distinguishes the two releases of version 0.1.0', async () => {
  await expect
    .poll(() => server.query('checks.list', { check }))
    .toMatchObject({ rows: [{ state: 'ok' }, { state: 'ok' }] });
  expect(byName((await server.query('nodes.list', {})).rows)).toMatchObject({
    first: { agentVersion: '0.1.0', agentCommit: RELEASE_1.commit },
    second: { agentVersion: '0.1.0', agentCommit: RELEASE_2.commit },
  });
});

test('settings that do not need the old agent are applied', async () => {
  await override({ group: 'db' }, { limit: 1 });
  await override({}, { limit: 80 });
  const result = await push({
    'monitors/pack.yaml': { name: 'monitors', version: '1.0.0', summary: 'Monitors' },
    'stock/watches/db.yaml': { summary: 'Cron', if_group: 'db', running: { units: ['cron'] } },
    'monitors/targets/any.yaml': { type: 'http', target: `${server.url}/healthz` },
  });
  expect(result).toMatchObject({ code: 0, stdout: expect.stringContaining('Applied on 2 of 2') });
  await expect.poll(() => monitorState(server, 'any')).toBe('ok');
  expect(await alerts()).toEqual([]);
});

test('a rejection fails the push and alerts until the upgraded agent applies the revision', async () => {
  const result = await push({
    'stock/checks/owned.yaml': { check: { critical_if: 'False', owner: 'bob' } },
  });
  expect(result).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/second: Rejected.*owner/),
  });
  expect(await nodes()).toMatchObject({
    first: { status: 'applied' },
    second: { status: 'rejected' },
  });
  await expect.poll(notifications).toContain('Rejected revision');

  await upgrade(second);
  await expect.poll(nodes).toMatchObject({ second: { status: 'applied', problem: '' } });
  await expect.poll(alerts).toEqual([]);
  await expect.poll(notifications).toContain('packs are applied');
  const { nodeId: id, commit } = await second.api('/v1/agent');
  await expect
    .poll(() => server.query('configuration.onNode', { nodeId: id }))
    .toMatchObject({ faults: [], warnings: [{ message: expect.stringContaining('owner') }] });
  expect(commit).toMatch(/^[0-9a-f]{8}$/);
  expect(byName((await server.query('nodes.list', {})).rows).second).toMatchObject({
    agentVersion: VERSION,
    agentCommit: commit,
  });
  expect((await server.cli('status')).health).toMatchObject({ version: VERSION, commit });
});

test('an override and monitors that the agent cannot apply are shown, and alert', async () => {
  await override({ nodeId }, { limit: 7 });
  const monitor = { type: 'http', target: `${server.url}/healthz`, interval: '5s', attempts: 1 };
  const result = await push({
    'stock/watches/log.yaml': {
      summary: 'Log',
      nodes: ['first'],
      log: { source: 'cron', pattern: 'x' },
    },
    'monitors/targets/both.yaml': { ...monitor, probes: 2 },
    'monitors/targets/pinned.yaml': { ...monitor, nodes: ['first'] },
  });
  const problem = expect.stringMatching(
    /monitor both, monitor pinned, override .*limit=7.*and 1 more.*Upgrade/,
  );
  expect(result).toMatchObject({ code: 1, stderr: problem });
  expect(await nodes()).toMatchObject({
    first: { status: 'partial', problem },
    second: { status: 'applied' },
  });
  expect(await server.query('configuration.onNode', { nodeId })).toMatchObject({
    deploymentProblems: [problem],
  });
  const { levels } = await server.query('checks.thresholds', { check, nodeId });
  expect(levels.at(-1)).toMatchObject({
    values: { limit: 7 },
    applies: false,
    ignoredBy: ['first'],
  });
  await expect
    .poll(async () => byName(await server.query('monitors.list')).pinned.status?.output)
    .toContain('does not support monitors. Upgrade');
  // This reopens the incident of the rejection, so its notification is delayed by five minutes.
  await expect
    .poll(alerts)
    .toMatchObject([{ title: expect.stringMatching(/^first: The agent is too old for /) }]);
});

test('a rollout that adds an unsupported setting is rolled back', async () => {
  const monitor = { type: 'http', target: `${server.url}/healthz`, nodes: ['first'] };
  expect(await push({ 'monitors/targets/waves.yaml': monitor }, '--waves', 'all')).toMatchObject({
    code: 0,
  });
  await expect
    .poll(() => server.query('rollouts.list', { scope }))
    .toMatchObject([{ state: 'undone', reason: expect.stringContaining('monitor waves') }]);
  expect(await alerts()).toMatchObject([{ severity: 'warning' }]);
});

test('upgrading the agent applies the settings and resolves the alert', async () => {
  await upgrade(first);
  await expect.poll(() => first.api(`/v1/checks/${check}`)).toMatchObject({ state: 'warning' });
  await expect.poll(() => monitorState(server, 'pinned')).toBe('ok');
  await expect.poll(nodes).toMatchObject({ first: { status: 'applied' } });
  await expect.poll(alerts).toEqual([]);
});

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Deployment } from './support/deployment';
import { CURRENT, RELEASE_4 } from './support/paths';
import { createAccounts } from './support/populate';
import { runCli } from './support/processes';
import type { ServerUnderTest } from './support/server-under-test';
import { writeFiles } from './support/write-files';

// The tests are consecutive pushes to one node, before and after its upgrade.
const deployment = new Deployment();
const agent = deployment.agent(RELEASE_4.installation, 'web');
const folder = join(deployment.directory, 'packs');
const COMPLIANT = { directory: { directory: folder } };
const DRIFTED = { directory: { directory: join(deployment.directory, 'absent') } };
let server: ServerUnderTest;

async function push(rule: object, ...flags: string[]) {
  writeFiles(folder, {
    'site/pack.yaml': { name: 'site', version: '1.0.0', summary: 'Site' },
    'site/parameters.yaml': { key: { type: 'string', default: '', secret: true, help: 'Key.' } },
    'site/compliance/a.yaml': { summary: 'A', mode: 'enforce', rule },
  });
  const words = ['server', 'packs', 'push', folder, '--reason', 'test', '--json', ...flags];
  const { code: exit, stdout, stderr } = await runCli(CURRENT, words, server.variables);
  expect(stdout, stderr).not.toBe('');
  const { nodes, ...result } = JSON.parse(stdout);
  return { exit, stderr, ...result, ...nodes[0].convergence };
}

beforeAll(async () => {
  server = await deployment.server(CURRENT, 'server');
  await server.start();
  await createAccounts(server);
  await agent.join(
    (await server.mutate('enrolment.create', { note: 'web', usesMax: 1 })).joinString,
  );
  rmSync(`${agent.directory}-packs/shop/generators`, { recursive: true });
  await agent.start();
});

afterAll(() => deployment.close());

test('an old agent is never converged', async () => {
  const result = await push(COMPLIANT, '--wait');
  expect(result).toMatchObject({ exit: 4, state: 'unknown', code: 'old-agent' });
  expect(result.warnings).toBeUndefined();
});

test.each([
  ['for_each', { ...COMPLIANT, for_each: '[1]' }, 1, 'rejected'],
  [
    'the secret key',
    { 'file-content': { file: '/nowhere/key', content: '{{parameters.key}}' } },
    0,
    'old-agent',
  ],
])('a push warns that the agent is too old for %s', async (what, rule, exit, code) => {
  const warnings = expect.arrayContaining([
    expect.stringContaining(`web does not support: ${what}.`),
  ]);
  expect(await push(rule)).toMatchObject({ exit, code, warnings });
});

test('a rollback warns too', async () => {
  const { base } = await push(COMPLIANT);
  const words = ['server', 'packs', 'rollback', String(base), '--reason', 'test'];
  const { stdout } = await runCli(CURRENT, words, server.variables);
  expect(stdout).toMatch(/^Warning: .*web does not support: the secret key/);
});

test('an upgraded agent converges, and a second push changes nothing', async () => {
  await agent.stop();
  agent.installation = CURRENT;
  await agent.start();
  const first = await push(COMPLIANT, '--wait');
  expect(first).toMatchObject({ exit: 0, state: 'converged' });
  expect(await push(COMPLIANT, '--wait')).toMatchObject({
    exit: 0,
    revision: first.revision,
    files: [],
  });
});

test('a blocked rule changes the exit code only with --wait', async () => {
  expect(await push(DRIFTED)).toMatchObject({ exit: 0 });
  expect(await push(DRIFTED, '--wait')).toMatchObject({
    exit: 3,
    state: 'blocked',
    code: 'allowlist',
  });
});

test('--wait fails when the rollout is rolled back', async () => {
  const failing = { ...COMPLIANT, if: '1 / 0 > 1' };
  const stderr = expect.stringContaining('was rolled back');
  expect(await push(failing, '--wait', '--waves', 'all')).toMatchObject({ exit: 1, stderr });
});

test('--wait times out on a stopped agent', async () => {
  await agent.stop();
  expect(await push(COMPLIANT, '--timeout', '1s')).toMatchObject({ exit: 4, state: 'waiting' });
});

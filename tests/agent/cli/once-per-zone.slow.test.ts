// Covers: agent/compliance/applying/zone-runs.ts, agent/cluster/raft, agent/cli/commands/compliance
// @module-tag loopback
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, expect, test } from 'vitest';
import { AgentWithCli } from './agent-with-cli';
import { AgentZone } from './agent-zone';

const zone = new AgentZone(new AgentWithCli());
afterAll(() => zone.built.end());

const RAFT = { raft: { enabled: true } };
const runs = (): string[] =>
  existsSync(zone.path('runs')) ? readFileSync(zone.path('runs'), 'utf8').trim().split('\n') : [];
const launch = async (node: string, ...words: string[]) => {
  const { stdout } = await zone.run(node, 'compliance', 'launch', 'test.app', '--json', ...words);
  return JSON.parse(stdout).rules[0];
};
const reported = async (node: string) =>
  (await zone.client(node).compliance()).find(({ id }) => id === 'test.app')?.rules[0];

test('a command whose agent is killed is unknown everywhere, until an operator retries it', async () => {
  const script = 'echo "$NODE" >>runs; while [ -e slow ]; do sleep 0.1; done';
  const command = {
    ...{ run: ['sh', '-c', script], once_per_zone: '1.0', directory: zone.path() },
    environment: { NODE: '{{configuration.name}}' },
  };
  const rules = [{ name: 'Migration', command }];
  zone.built.definition(
    'compliance',
    'app',
    JSON.stringify({ summary: 'x', mode: 'enforce', rules }),
  );
  writeFileSync(zone.path('allowlist.yaml'), 'enforce: [command]\nexec: ["*"]\n');
  writeFileSync(zone.path('slow'), '');
  zone.options = ['--allowlist-directory', zone.path()];
  const nodes = ['a', 'b', 'c'];
  for (const name of nodes) await zone.add(name, RAFT);
  await zone.converged();
  expect(await launch('a')).toMatchObject({ state: 'unknown', hold: 'dependency' });

  await zone.run('a', 'raft', 'bootstrap', ...nodes);
  await expect.poll(runs, { timeout: 150_000 }).toHaveLength(1);
  const [runner = ''] = runs();
  const [other = '', third = ''] = nodes.filter((name) => name !== runner);
  await expect
    .poll(async () => (await launch(other)).reason)
    .toBe(`waiting for the run for 1.0 on ${runner}`);

  await zone.kill(runner);
  rmSync(zone.path('slow'));
  const lost = { state: 'unknown', reason: expect.stringContaining(`on ${runner} has no result`) };
  await expect.poll(() => reported(other), { timeout: 120_000 }).toMatchObject(lost);
  await zone.start(runner);
  await zone.converged();
  for (const name of nodes) await expect.poll(() => launch(name)).toMatchObject(lost);
  expect(runs()).toEqual([runner]);

  expect(await launch(other, '--retry', 'Migration')).toMatchObject({ state: 'fixed' });
  await expect.poll(() => reported(third)).toMatchObject({ state: 'compliant' });
  await zone.add('late', RAFT);
  await expect.poll(() => launch('late')).toMatchObject({ state: 'compliant' });
  expect(runs()).toEqual([runner, other]);
  expect((await zone.run('a', 'raft', 'state')).stdout).not.toContain('opsbro/');
});

import type { ChildProcess } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { AgentWithCli } from './agent-with-cli';

let built: AgentWithCli;
let agent: ChildProcess;
beforeAll(async () => {
  built = new AgentWithCli().build();
  built.definition('detectors', 'zone', readFileSync('packs/system/detectors/zone.yaml', 'utf8'));
  agent = await built.start('--zone', 'lan', '--gossip-enabled', 'false');
});
afterAll(() => built.end());

test('a node is in the group of its zone, and follows a zone change', async () => {
  expect((await built.on('detectors', 'wait-group', 'zone::lan')).code).toBe(0);
  await built.on('zone', 'change', 'lyon');
  await built.on('detectors', 'run');
  const expression = "[is_in_group('zone::lan'), is_in_group('zone::lyon')]";
  expect((await built.on('evaluator', 'eval', expression)).stdout).toContain('[False, True]');
});

test('a command fails if the agent is running but does not respond', async () => {
  agent.kill('SIGSTOP');
  const { code, stderr } = await built.on('agent', 'parameters', 'add', 'groups', 'web');
  expect(stderr).toContain('is running but did not respond');
  expect(code).toBe(1);
});

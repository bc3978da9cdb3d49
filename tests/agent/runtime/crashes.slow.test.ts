// Covers: agent/runtime, agent/run-agent.ts, packs/system/checks
import { cpSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { BuiltAgent, exitOf } from '../cli/built-agent';

const PATIENCE = { timeout: 60_000, interval: 200 };
let built: BuiltAgent;

beforeEach(() => {
  built = new BuiltAgent().build();
  built.nodeFlags = ['--max-old-space-size=100'];
  for (const name of ['crashes', 'agent'])
    cpSync(`packs/system/checks/${name}.yaml`, join(built.packs, `test/checks/${name}.yaml`));
  built.collector(
    'fault',
    `const { existsSync, readFileSync, rmSync } = process.getBuiltinModule('node:fs');
    const path = '${built.directory}/fault';
    const code = existsSync(path) ? readFileSync(path, 'utf8') : '';
    if (code !== '') rmSync(path);
    setImmediate(() => (0, eval)(code));
    return { kind: 'data', data: { value: 1 } };`,
  );
});
afterEach(() => built.end());

const start = () => built.start('--gossip-enabled', 'false');
const check = async (name: string) => (await built.call('GET', `/v1/checks/test.${name}`)).body;
const crashes = async () => (await built.call('GET', '/v1/agent')).body.crashes;

async function crash(agent, code: string): Promise<void> {
  writeFileSync(join(built.directory, 'fault'), code);
  expect(await exitOf(agent)).not.toBe(0);
}

test('each crash is named at the next start, and the second one raises a warning', async () => {
  await crash(await start(), 'const leak = []; for (;;) leak.push({ at: Math.random() });');
  let agent = await start();
  expect(await crashes()).toMatchObject([{ cause: 'it ran out of heap memory' }]);
  expect(readdirSync(built.data)).not.toContain('fatal-error.json');
  await expect.poll(() => check('crashes'), PATIENCE).toMatchObject({ state: 'ok' });

  await crash(agent, 'Promise.reject(new RangeError("of a test"))');
  agent = await start();
  const warning = {
    state: 'warning',
    output: expect.stringContaining(
      'crashed 2 times in 24 hours; the last time, it had an internal error (RangeError)',
    ),
  };
  await expect.poll(() => check('crashes'), PATIENCE).toMatchObject(warning);
  const { stdout } = await built.on('agent', 'info', '--show-logs');
  expect(stdout).toMatch(/^crashes +▲ 2 in 24 hours; the last was /m);
  expect(stdout).toContain('RangeError: of a test');

  agent.kill('SIGTERM');
  expect(await exitOf(agent)).toBe(0);
  await start();
  expect(await crashes()).toHaveLength(2);
  expect((await built.call('POST', '/v1/checks/test.crashes/run')).body).toMatchObject(warning);
  await built.on('agent', 'stop');
});

test('an agent with the heap limit of an earlier version says how to update it', async () => {
  const problems = async () => {
    const expression = JSON.stringify({ expression: 'agent_get_problems()' });
    return (await built.call('POST', '/v1/evaluator', expression)).body.outcome.value;
  };
  for (const [flags, expected] of [
    [['--max-old-space-size=64', '--max-old-space-size=640'], []],
    [['--max-old-space-size=64'], [{ problem: expect.stringContaining('service-update') }]],
  ]) {
    built.nodeFlags = flags;
    const agent = await start();
    expect(await problems()).toMatchObject(expected);
    agent.kill('SIGTERM');
    await exitOf(agent);
  }
});

// Covers: agent/runtime, agent/run-agent.ts, packs/system/checks
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { BuiltAgent, exitOf } from '../cli/built-agent';

const PATIENCE = { timeout: 60_000, interval: 200 };
let built: BuiltAgent;

beforeEach(() => {
  built = new BuiltAgent().build();
  built.nodeFlags = ['--max-old-space-size=100'];
  cpSync('packs/system/checks/crashes.yaml', join(built.packs, 'test/checks/crashes.yaml'));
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

describe('under the heap limit of an earlier version', () => {
  const EARLIER = '--max-old-space-size=64';
  const info = async () => (await built.call('GET', '/v1/agent')).body;
  const childrenOf = ({ pid }) =>
    readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean);
  const linux = { tags: ['linux'] };

  beforeEach(() => {
    built.nodeFlags = [EARLIER];
  });

  test.for([
    { flags: [EARLIER], options: '', limitMb: 384 },
    { flags: [], options: `--expose-gc ${EARLIER}`, limitMb: 384 },
    { flags: [EARLIER], options: EARLIER, limitMb: 384 },
    { flags: [EARLIER, '--max-old-space-size=640'], options: '', limitMb: 640 },
    { flags: ['--max-old-space-size=100'], options: EARLIER, limitMb: 100 },
  ])('$flags with NODE_OPTIONS $options gives $limitMb MB', linux, async (given) => {
    built.nodeFlags = ['--max-semi-space-size=2', ...given.flags];
    built.through = ['env', `NODE_OPTIONS=${given.options}`];
    const agent = await start();
    const { heap, pid } = await info();
    // The limit includes the young generation.
    expect(heap.limitBytes / 2 ** 20).toBe(given.limitMb + 6);
    expect(pid).toBe(agent.pid);
    agent.kill('SIGTERM');
    expect(await exitOf(agent)).toBe(0);
  });

  test('signals reach the agent, and no stop counts as a crash', linux, async () => {
    for (const signal of ['SIGTERM', 'SIGINT', 'SIGKILL'] as const) {
      const agent = await start();
      expect(await crashes()).toEqual([]);
      const [child] = childrenOf(agent);
      agent.kill('SIGHUP');
      const { stdout } = await built.on('agent', 'info', '--show-logs');
      expect(stdout).toContain('opsbro agent service-update');
      // A terminal or a service manager may signal both processes.
      if (signal !== 'SIGKILL') process.kill(Number(child), signal);
      agent.kill(signal);
      expect(await exitOf(agent)).toBe(signal === 'SIGKILL' ? null : 0);
      await expect.poll(() => isRunning(child), PATIENCE).toBe(false);
    }
    await start();
    expect(await crashes()).toEqual([]);
    await built.on('agent', 'stop');
  });

  test('the service ends with the signal or the exit code of the agent', linux, async () => {
    let agent = await start();
    process.kill(Number(childrenOf(agent)[0]), 'SIGKILL');
    await exitOf(agent);
    expect(agent.signalCode).toBe('SIGKILL');
    agent = await start();
    expect(await crashes()).toHaveLength(1);
    writeFileSync(join(built.directory, 'fault'), 'process.exit(78)');
    expect(await exitOf(agent)).toBe(78);
  });
});

/** An orphan may remain a zombie. */
function isRunning(pid: string): boolean {
  return existsSync(`/proc/${pid}/fd/0`);
}

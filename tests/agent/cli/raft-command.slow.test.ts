import { spawn, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { cronJob } from '@/agent/compliance/rule-types/cron-job';
import { SmallMachine } from '../compliance/small-machine';
import { AgentWithCli } from './agent-with-cli';
import { AgentZone } from './agent-zone';
import { exitOf } from './built-agent';

const NODES = ['a', 'b', 'c', 'd'];
let zone: AgentZone;

beforeAll(async () => {
  zone = new AgentZone(new AgentWithCli());
  zone.built.check('fine', 'summary: Fine.\ncritical_if: "False"\n');
  for (const name of NODES) await zone.add(name, { raft: { enabled: true } });
  await zone.converged();
});
afterAll(() => zone.built.end());

const state = (node: string) => zone.client(node).modules.raft();
const lock = (node: string, ...words: string[]) => zone.run(node, 'lock', ...words);
const token = async (node: string) =>
  Number((await lock(node, 'token', '--', 'printenv', 'OPSBRO_LOCK_TOKEN')).stdout);
/** Retried, because a loaded machine can cause an election at any time. */
const raft = (node: string, ...words: string[]) =>
  expect.poll(async () => (await zone.run(node, 'raft', ...words)).stderr).toBe('');

const once = (node: string, name: string, ...words: string[]) =>
  lock(node, name, '--once-per', '0 0 29 2 *', ...words, 'echo ran');

async function raftDrift(node: string): Promise<string | undefined> {
  const machine = new SmallMachine();
  machine.put('/usr/local/bin/opsbro', '');
  // Without this directory, the rule reports only that cron is missing.
  machine.put('/etc/cron.d/.placeholder', '');
  vi.stubEnv('OPSBRO_DATA', zone.path(node));
  try {
    const job = { name: 'job', schedule: '@daily', command: 'true', once_per_zone: true };
    return (await machine.inspect(cronJob, job)).differences.find(({ what }) =>
      /^(?:Raft|run at)/.test(what),
    )?.found;
  } finally {
    vi.unstubAllEnvs();
    machine.remove();
  }
}

test('a cluster exists only after an explicit bootstrap with 3 or 5 voters', async () => {
  expect(await zone.run('a', 'raft', 'state')).toMatchObject({ code: 1 });
  expect((await zone.run('a', 'raft', 'bootstrap', 'a', 'b')).stderr).toContain('3 or 5');
  await raft('d', 'bootstrap', 'a', 'b', 'c');
  expect((await zone.run('d', 'raft', 'wait-leader')).stdout).toMatch(/^The leader is [abc]\./);
  expect((await zone.run('d', 'raft', 'bootstrap', 'b', 'c', 'd')).stderr).toContain('already has');
  await expect
    .poll(async () => (await zone.call('d', 'GET', '/raft/state')).body)
    .toMatchObject({ state: 'client', nb_nodes: 3, leader: { state: 'alive' } });
  const isLeader = async (node: string) =>
    (await zone.run(node, 'evaluator', 'eval', 'is_leader()')).stdout.includes('True');
  await expect
    .poll(async () => (await Promise.all(NODES.map(isLeader))).filter(Boolean))
    .toEqual([true]);
});

test('a lock admits as many holders as its limit, and passes on the exit code', async () => {
  const stop = zone.path('stop');
  const wait = `until [ -e ${stop} ]; do sleep 0.1; done; exit 7`;
  const holders = ['a', 'd'].map((node) => lock(node, 'pair', '--limit', '2', '--ttl', '60', wait));
  await expect.poll(async () => (await state('b')).locks).toHaveLength(2);
  expect(await lock('b', 'pair', '--limit', '2', '--timeout', '0', 'true')).toMatchObject({
    code: 75,
  });
  expect((await lock('b', 'pair', 'true')).stderr).toContain('held with limit 2');
  await lock('b', 'other', '--', 'touch', stop);
  expect(await Promise.all(holders)).toMatchObject([{ code: 7 }, { code: 7 }]);
  await expect.poll(async () => (await state('b')).locks).toEqual([]);
});

test('killing the lock command kills its child, and the lease expires', async () => {
  const file = zone.path('child');
  await lock('d', 'orphan', '--ttl', '5', `echo $$ > ${file}; sleep 1; kill -9 $PPID; sleep 600`);
  const child = ['-o', 'stat=', '-p', readFileSync(file, 'utf8').trim()];
  await expect.poll(() => String(spawnSync('ps', child).stdout)).toMatch(/^$|^Z/);
  expect(await lock('a', 'orphan', 'true')).toMatchObject({ code: 0 });
});

test('Ctrl-Z does not suspend the renewals while the command keeps running', async () => {
  const stop = zone.path('resumed');
  const command = `kill -s TSTP $PPID; until [ -e ${stop} ]; do sleep 0.1; done`;
  const words = ['lock', 'job', '--ttl', '60', '--data', zone.path('d'), command];
  const holder = spawn(process.execPath, [zone.built.program, ...words]);
  let errors = '';
  holder.stderr.on('data', (text) => {
    errors += text;
  });
  try {
    await expect.poll(() => errors).toContain('Cannot suspend while holding job');
    writeFileSync(stop, '');
    expect(await exitOf(holder)).toBe(0);
  } finally {
    holder.kill('SIGKILL');
  }
});

test('an empty or missing program and the reserved name are clear errors', async () => {
  expect(await lock('d', 'job', '')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('expected the program first'),
  });
  expect((await lock('d', 'job', 'no-such-program')).stderr).toContain('command not found');
  expect((await lock('d', 'opsbro/recovery', 'true')).stderr).toContain('is reserved');
});

test('a job runs once per period, also if its leader fails or its agent restarts', async () => {
  await expect.poll(() => raftDrift('d')).toBeUndefined();
  const leader = (await state('d')).leader?.name ?? 'a';
  await zone.kill(leader);
  const late = once(leader, 'report');
  const ends = await Promise.all(
    NODES.filter((node) => node !== leader).map((node) => once(node, 'report')),
  );
  expect(ends.map(({ code, stdout, stderr }) => `${code}${stdout}${stderr}`).sort()).toEqual([
    '0',
    '0',
    '0ran\n',
  ]);
  await zone.start(leader);
  expect(await late).toMatchObject({ code: 0, stdout: '' });
});

test('tokens keep increasing after kill -9 of all voters', async () => {
  const before = await token('d');
  for (const node of ['a', 'b', 'c']) await zone.kill(node);
  for (const node of ['a', 'b', 'c']) await zone.start(node);
  expect(before).toBeGreaterThan(0);
  expect(await token('d')).toBeGreaterThan(before);
  expect(await once('d', 'report')).toMatchObject({ code: 0, stdout: '' });
});

test('a voter that lost its log stays out until it is removed and added', async () => {
  await zone.kill('c');
  rmSync(zone.path('c', 'raft'), { recursive: true });
  await zone.start('c');
  await expect.poll(async () => (await state('d')).warnings).toContain('c is not responding.');
  expect(existsSync(zone.path('c', 'raft'))).toBe(false);
  await raft('d', 'remove', 'c');
  await raft('d', 'add', 'c');
  await expect.poll(() => state('c')).toMatchObject({ failureTolerance: 1 });
});

test('recovery needs a lost quorum, jumps the tokens and waits for unknown leases', async () => {
  expect((await zone.run('a', 'raft', 'recover', '--force')).stderr).toContain('is available');
  await zone.kill('b');
  await zone.kill('c');
  await expect.poll(async () => (await state('a')).leader).toBeNull();
  expect((await state('a')).warnings.join()).not.toContain('One more voter failure');
  expect(await raftDrift('a')).toBe('no quorum');
  expect(await once('a', 'cron/job', '--data', zone.path('a'), '--timeout', '0')).toMatchObject({
    code: 75,
    stdout: '',
  });
  expect((await zone.run('a', 'raft', 'recover')).stderr).toContain('add --force');
  await raft('a', 'recover', '--force');
  await raft('a', 'add', 'd');
  await zone.start('b');
  await raft('a', 'add', 'b');
  await expect.poll(() => state('b')).toMatchObject({ failureTolerance: 1 });
  expect((await state('b')).commitIndex).toBeGreaterThan(1e9);
  expect((await lock('d', 'x', '--timeout', '0', 'true')).stderr).toContain('before the recovery');
  await expect.poll(() => raftDrift('a')).toBe('missed');
  expect(await once('d', 'export', '--timeout', '0')).toMatchObject({ code: 75 });
});

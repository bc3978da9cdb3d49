import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { detachedPrograms } from '@/agent/compliance/applying/detached-program';
import { runPlugin } from '@/agent/platform/plugin-process';
import { buildRuleKeeper } from '../../hosts/support/build-rule-keeper';
import { keepOnce } from '../../hosts/support/keep-once';
import { FakeClock } from '../../support/fake-clock';
import { SmallMachine } from './small-machine';

const ROUNDS = Number(process.env.OPSBRO_TEST_ROUNDS ?? 1);
const PATIENT = { timeout: 25_000, interval: 20 };

let machine: SmallMachine;
let clock: FakeClock;
let run: ReturnType<typeof detachedPrograms>;
beforeEach(() => {
  machine = new SmallMachine();
  clock = new FakeClock();
  const call = { searchPath: '/usr/bin:/bin', signal: new AbortController().signal };
  run = detachedPrograms({
    run: (words, timeoutMs) => runPlugin({ ...call, words, timeoutMs }, clock),
    directory: machine.at('/run'),
    isService: false,
  });
});
afterEach(() => machine.remove());

const sh = (script: string) => ['sh', '-c', `cd ${machine.root}; ${script}`];
/** Both the program and its child ignore SIGTERM. */
const STUBBORN = "trap '' TERM; sleep 100 & echo $$ $! >pids; wait";

function living(): string[] {
  return (machine.text('/pids')?.match(/\d+/g) ?? []).filter((pid) => {
    try {
      return !readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') Z ');
    } catch {
      return false;
    }
  });
}

test('the last 64 KiB of output are kept, without writing to disk', async () => {
  const end = await run(
    sh('yes | head -c 20000000; [ -p /dev/stdout ] && echo why; exit 3'),
    60_000,
  );
  const said = end.is === 'ended' ? end.stderr : '';
  expect([end.is === 'ended' && end.code, said.length, said.slice(-4)]).toEqual([
    3,
    65_536,
    'why\n',
  ]);
  expect(machine.names('/run')).toEqual([]);
});

test('a program and its children are killed half a second after the timeout', async () => {
  const end = run(sh(STUBBORN), 60_000);
  await expect.poll(living, PATIENT).toHaveLength(2);
  await clock.advance(60_500);
  await expect.poll(living, PATIENT).toEqual([]);
  expect(await end).toMatchObject({ reason: expect.stringContaining('timed out after') });
});

test('the timeout applies without a running agent', async () => {
  expect(await run(sh(STUBBORN), 1_000)).toEqual({
    is: 'failed',
    reason: 'terminated by SIGKILL',
  });
  await expect.poll(living, PATIENT).toEqual([]);
});

test('concurrent runs of one program are serialised', async () => {
  const words = sh('echo begun >>log; sleep 0.1; echo done >>log');
  await Promise.all([run(words, 60_000), run(words, 60_000)]);
  expect(machine.text('/log')).toBe('begun\ndone\nbegun\ndone\n');
});

test('a command outlives an agent that is killed, and the next one does not start it again', {
  timeout: 60_000 * ROUNDS,
}, async () => {
  const [program, data] = [await buildRuleKeeper(machine.root), machine.at('/data')];
  machine.put('/data/owner/allowlist.yaml', 'enforce: [command]\nexec: [sh]\n');
  const script = 'echo ran >>log; while [ -e hold ]; do sleep 0.02; done; seq 99999 && touch done';
  const command = { run: sh(script), creates: '/done' };
  const rules = JSON.stringify({ summary: 'x', mode: 'enforce', rule: { command } });
  const locks = () => machine.names('/data/compliance').filter((name) => name.endsWith('.lock'));
  for (let round = 1; round <= ROUNDS; round += 1) {
    machine.put('/hold', '');
    const agent = spawn(process.execPath, [program, machine.root, data, rules]);
    await expect.poll(() => machine.text('/log'), PATIENT).toBe('ran\n');
    agent.kill('SIGKILL');
    await once(agent, 'exit');
    const [next] = await keepOnce(machine.root, data, rules);
    expect(next?.reason).toContain('is still running');
    rmSync(machine.at('/hold'));
    await expect.poll(locks, PATIENT).toEqual([]);
    expect(await keepOnce(machine.root, data, rules)).toMatchObject([{ state: 'compliant' }]);
    expect(machine.text('/log')).toBe('ran\n');
    for (const path of ['/log', '/done', '/data/compliance'])
      rmSync(machine.at(path), { recursive: true });
  }
});

test.each([
  ['succeeds', 'new', 'true', ['new', 'new']],
  ['fails', 'new', 'grep -qx old conf', ['new', 'new', 'old']],
  ['belongs to an edited rule', 'newer', 'true', ['new', 'newer']],
])(
  'the next agent waits for a follow-up command that is still running and %s',
  { timeout: 60_000 },
  async (_name, edited, verdict, loaded) => {
    const [program, data] = [await buildRuleKeeper(machine.root), machine.at('/data')];
    machine.put('/data/owner/allowlist.yaml', "enforce: ['*']\nfiles: [/conf]\nexec: [sh]\n");
    machine.put('/conf', 'old\n');
    machine.put('/hold', '');
    const load = sh(`cat conf >>log; while [ -e hold ]; do sleep 0.02; done; ${verdict}`);
    const rulesOf = (text: string) => {
      const rule = {
        'file-content': { file: '/conf', content: `${text}\n` },
        post_commands: [load],
      };
      return JSON.stringify({ summary: 'x', mode: 'enforce', rule });
    };
    const agent = spawn(process.execPath, [program, machine.root, data, rulesOf('new')]);
    await expect.poll(() => machine.text('/log'), PATIENT).toBe('new\n');
    agent.kill('SIGKILL');
    await once(agent, 'exit');
    const next = keepOnce(machine.root, data, rulesOf(edited));
    const isWaiting = () => spawnSync('pgrep', ['-f', `^flock ${data}`]).status === 0;
    await expect.poll(isWaiting, PATIENT).toBe(true);
    rmSync(machine.at('/hold'));
    expect((await next)[0]?.reason ?? '').not.toMatch(/still running|fails with them too/);
    expect(machine.text('/conf')).toBe(`${loaded.at(-1)}\n`);
    expect(machine.text('/log')?.split('\n')).toEqual([...loaded, '']);
  },
);

test('an aborted program that ends leaves no timer', async () => {
  const controller = new AbortController();
  const call = { words: ['sleep', '60'], searchPath: '/usr/bin:/bin', timeoutMs: 60_000 };
  const exit = runPlugin({ ...call, signal: controller.signal }, clock);
  controller.abort();
  expect(await exit).toEqual({ is: 'failed', reason: 'terminated by SIGTERM' });
  expect(clock.pendingTimers).toBe(0);
});

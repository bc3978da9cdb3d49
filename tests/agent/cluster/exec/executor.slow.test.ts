import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { Executor } from '@/agent/cluster/exec/executor';
import type { Clock } from '@/common/base/clock';
import { type ExecRequest, type ExecTask, execTranscript } from '@/common/fleet/exec';
import { isCommandAllowed } from '@/common/fleet/exec-allowlist';
import { fingerprintOf, newPrivateKey, signerOf } from '@/common/node/ed25519';
import { ExecRun } from '@/common/node/exec-run';
import { systemClock } from '@/common/node/system-clock';
import { clockOfTest } from '../../../support/clock-of-test';
import { FakeClock } from '../../../support/fake-clock';
import { memberIdOf } from '../../../support/member-view';
import { QuietLog } from '../../../support/quiet-log';

const master = signerOf(newPrivateKey());
const nodeId = memberIdOf(1);
let directory: string;
let skewMs: number;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'opsbro-exec-'));
  skewMs = 0;
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

function open(clock: Clock = { ...clockOfTest(), wallMs: () => Date.now() + skewMs }): Executor {
  return new Executor({
    clock,
    log: new QuietLog(),
    searchPath: `${directory}:${process.env.PATH}`,
    config: {
      dataDirectory: directory,
      exec: { allow: ['true', 'no-such-*', 'sh -c **'], masterKeyFile: '' },
      logs: { units: ['nginx', 'postgresql*'], files: [join(directory, '*.log')] },
    },
    nodeId,
    trustedKeys: () => [fingerprintOf(master.publicKey)],
  });
}

function start(changes: Partial<ExecRequest> = {}, signer = master) {
  const text = JSON.stringify({
    ...{ id: randomBytes(16).toString('hex'), node: nodeId, by: 'test', timeoutMs: 60_000 },
    ...{ expiresMs: Date.now() + skewMs + 100_000, task: { kind: 'command', words: ['true'] } },
    ...changes,
  });
  const signature = Buffer.from(signer.sign(execTranscript(text))).toString('base64');
  const publicKey = Buffer.from(signer.publicKey).toString('base64');
  return { call: 'start', request: { text, publicKey, signature } };
}

function begin(task: ExecTask, timeoutMs = 60_000): ExecRun {
  const executor = open();
  return new ExecRun(
    { task, targets: [{ id: nodeId, name: 'a' }], batchSize: 1, stopOnFailure: false, timeoutMs },
    {
      clock: systemClock,
      by: 'test',
      sign: (bytes) => ({ publicKey: master.publicKey, signature: master.sign(bytes) }),
      call: async (_id, call) => executor.handle('peer', call),
    },
  );
}

async function resultOf(run: ExecRun) {
  await run.finished;
  return run.groups()[0];
}

/** Waits until the commands that were started with `handle` have their results. */
const expectNoneRunning = () =>
  expect.poll(() => readdirSync(join(directory, 'exec/running'))).toEqual([]);

const expectExit = (pid: number) =>
  expect
    .poll(() => String(spawnSync('ps', ['-o', 'stat=', '-p', String(pid)]).stdout))
    .toMatch(/^$|^Z/);

const shell = (line: string): ExecTask => ({ kind: 'command', words: ['sh', '-c', line] });
const log = (source: string, search = '') =>
  resultOf(begin({ kind: 'log', source, lines: 2, search }));

test.each([
  ['systemctl restart nginx', 'systemctl restart nginx', true],
  ['systemctl restart nginx', 'systemctl restart nginx sshd', false],
  ['systemctl restart *', 'systemctl restart nginx', true],
  ['systemctl restart *', 'systemctl restart --all', false],
  ['cat /var/log/*', 'cat /var/log/../../etc/hosts', false],
  ['ls /var/*/x', 'ls /var/../x', false],
  ['df', '/tmp/df', false],
  ['df **', 'df', true],
  ['df **', 'df -h /', true],
  ['ab*ba', 'aba', false],
  ['**', 'reboot', true],
])('the entry "%s" for "%s" gives %s', (entry, command, expected) => {
  expect(isCommandAllowed(command.split(' '), [entry])).toBe(expected);
});

test('a request needs a trusted signature, this node and a valid time', () => {
  const executor = open();
  const valid = start();
  const altered = { ...valid.request, text: valid.request.text.replace('test', 'root') };
  const cases = {
    'not signed by': start({}, signerOf(newPrivateKey())),
    'Invalid signature': { ...valid, request: altered },
    'another node': start({ node: memberIdOf(2) }),
    expired: start({ expiresMs: Date.now() - 1 }),
    'clocks differ': start({ expiresMs: Date.now() + 3_600_000 }),
    'exec.allow': start({ task: { kind: 'command', words: ['id'] } }),
    Malformed: { call: 'start' },
  };
  for (const [reason, call] of Object.entries(cases)) {
    expect(executor.handle('local', call)).toMatchObject({
      state: 'refused',
      reason: expect.stringContaining(reason),
    });
  }
  expect(executor.counters).toEqual({ started: 0, refused: 6, malformed: 1 });
});

test('a request runs once, also after a restart and a clock that went back', async () => {
  const call = start();
  expect(open().handle('peer', call).state).toBe('running');
  await expectNoneRunning();
  expect(open().handle('peer', call).reason).toContain('already used');
  skewMs = 600_000;
  expect(open().handle('peer', start()).state).toBe('running');
  await expectNoneRunning();
  skewMs = 0;
  expect(open().handle('peer', call).reason).toMatch(
    /already used.*clock went back.*requests\.json/,
  );
  writeFileSync(join(directory, 'exec/requests.json'), '{');
  expect(open).toThrow('is damaged');
});

test('only the caller that started a job can read it', async () => {
  const executor = open();
  const id = 'a'.repeat(32);
  executor.handle('peer', start({ id }));
  expect(executor.handle('other', { call: 'poll', id, stdout: 0, stderr: 0 }).state).toBe('lost');
  await expectNoneRunning();
});

test('output is bounded, and the exit code is reported and audited', async () => {
  const result = await resultOf(begin(shell('yes 😀 | head -c 900000; echo oops >&2; exit 3')));
  expect(result).toMatchObject({
    state: 'failed',
    exitCode: 3,
    stderr: 'oops\n',
    isTruncated: true,
  });
  expect(result?.stdout).toHaveLength(131_072);
  expect(result?.stdout).not.toContain('\ufffd');
  const audit = readFileSync(join(directory, 'exec/audit.jsonl'), 'utf8');
  expect(audit).toMatch(/"started".*"by":"test".*\n.*"finished".*"exitCode":3/);
});

test('a timeout or a cancellation stops the command and its children', async () => {
  expect(await resultOf(begin(shell('sleep 100'), 50))).toMatchObject({ state: 'timed-out' });
  const run = begin(shell('sleep 100 & echo $!; wait'));
  await expect.poll(() => run.groups()[0]?.stdout).toMatch(/\d\n/);
  run.cancel();
  const result = await resultOf(run);
  expect(result?.state).toBe('cancelled');
  await expectExit(Number(result?.stdout));
});

test.each([
  ['it started', false],
  ['its predecessor started', true],
])(
  'an agent that stops after a cancellation leaves no child of a command that %s',
  async (_, isResumed) => {
    const id = randomBytes(16).toString('hex');
    const stubborn = `sh -c 'trap "" TERM; echo $$ >new; mv new child; exec sleep 100'`;
    // This clock's timers never fire, like those of an agent that exits.
    const clock = new FakeClock(Date.now());
    let executor = open(clock);
    executor.handle('peer', start({ id, task: shell(`cd ${directory}; ${stubborn} & wait`) }));
    await expectFile('child');
    if (isResumed) {
      executor.stop();
      executor = open(clock);
    }
    executor.handle('peer', { call: 'cancel', id });
    executor.stop();
    await expectExit(Number(readFileSync(join(directory, 'child'), 'utf8')));
  },
);

test.each([
  ['umask', '0022\n'],
  ['echo $HOME $USER', `${userInfo().homedir} ${userInfo().username}\n`],
  ['echo by name >/dev/stdout', 'by name\n'],
  ["exec perl -e 'print wait'", '-1'],
  ['cat; yes | head -n 1', 'y\n'],
])('"%s" behaves as in a shell', async (line, stdout) => {
  expect(await resultOf(begin(shell(line)))).toMatchObject({ state: 'ok', stdout, stderr: '' });
});

/** Waits for the test, then writes more than a pipe holds to both streams. */
const lateWriter = () =>
  `cd ${directory}; touch hold; while [ -e hold ]; do sleep 0.05; done; seq 99999 && seq 99999 >&2 && touch done`;
const expectFile = (name: string) =>
  expect.poll(() => existsSync(join(directory, name))).toBe(true);

test.each(['', 'nohup', 'setsid'])('a job left by "%s JOB &" can still write', async (prefix) => {
  const result = await resultOf(begin(shell(`${prefix} sh -c '${lateWriter()}' &`)));
  expect(result?.state).toBe('ok');
  await expectFile('hold');
  rmSync(join(directory, 'hold'));
  await expectFile('done');
});

test.each([
  ['exit code', { state: 'failed', exitCode: 7 }],
  ['cancellation', { state: 'cancelled' }],
  ['timeout', { state: 'timed-out' }],
])('a command survives a restart, and the next agent reports its %s', async (end, expected) => {
  const id = randomBytes(16).toString('hex');
  const first = open();
  first.handle('peer', start({ id, task: shell(`${lateWriter()}; exit 7`) }));
  await expectFile('hold');
  first.stop();
  if (end === 'timeout') skewMs = 60_000;
  const next = open();
  const poll = () => next.handle('peer', { call: 'poll', id, stdout: 0, stderr: 0 });
  expect(poll().state).toBe('running');
  if (end === 'exit code') rmSync(join(directory, 'hold'));
  if (end === 'cancellation') next.handle('peer', { call: 'cancel', id });
  await expect.poll(poll).toMatchObject(expected);
  expect(existsSync(join(directory, 'done'))).toBe(end === 'exit code');
  expect(readdirSync(join(directory, 'exec/running'))).toEqual([]);
});

test('logs are tailed and searched within the allowed sources only', async () => {
  const path = join(directory, 'app.log');
  writeFileSync(path, 'ERROR one\ninfo two\nerror three\ninfo four');
  writeFileSync(join(directory, 'secret'), 'secret');
  expect((await log(''))?.stdout).toBe(`nginx\npostgresql*\n${path}\n`);
  expect((await log(path))?.stdout).toBe('error three\ninfo four\n');
  expect((await log(path, 'Error'))?.stdout).toBe('ERROR one\nerror three\n');
  expect((await log(join(directory, 'secret')))?.state).toBe('refused');
  expect((await log('sshd'))?.state).toBe('refused');
  symlinkSync(join(directory, 'secret'), join(directory, 'link.log'));
  expect(await log(join(directory, 'link.log'))).toMatchObject({
    state: 'failed',
    stdout: '',
    reason: expect.stringContaining('is a symbolic link'),
  });
  expect((await log(join(directory, 'none.log')))?.reason).toContain('does not exist');
});

test('a listed wildcard unit can be read, and a missing journal is reported', async () => {
  const journalctl = (lines: string) =>
    writeFileSync(join(directory, 'journalctl'), `#!/bin/sh\n${lines}\n`, { mode: 0o700 });
  journalctl('echo "$*"; echo "-- Boot 1 --"');
  expect((await log('postgresql*'))?.stdout).toMatch(/^.* --unit=postgresql\* --lines=2\n$/);
  expect((await log('*'))?.state).toBe('refused');
  journalctl(
    'case "$*" in *--quiet*) exit;; esac; echo "No journal files were found." >&2; echo "-- No entries --"',
  );
  expect(await log('nginx')).toMatchObject({
    stdout: '',
    stderr: 'No journal files were found.\n',
  });
});

test('a program that cannot start fails with a reason, however long its name', async () => {
  const run = (program: string) => resultOf(begin({ kind: 'command', words: [program] }));
  expect(await run('no-such-program')).toMatchObject({
    state: 'failed',
    reason: 'Cannot run no-such-program: command not found',
  });
  expect((await run(`no-such-${'x'.repeat(2_000)}`))?.state).toBe('failed');
});

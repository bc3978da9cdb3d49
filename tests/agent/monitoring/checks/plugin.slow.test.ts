import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { compileCheck } from '@/agent/monitoring/checks/compiled-check';
import { runPluginCheck } from '@/agent/monitoring/checks/plugin-result';
import { KILL_GRACE_MS } from '@/agent/platform/plugin-process';
import type { Json } from '@/common/base/json';
import { fromJson } from '@/common/expression/json';
import { treeScope } from '@/common/expression/scope';
import { systemClock } from '@/common/node/system-clock';
import { benchmarkTarget } from '../../../support/time-limit';
import { checkFile, language, surroundings } from './check-file';

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'opsbro-plugin-'));
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** A real program that a real shell runs. */
function script(name: string, body: string): string {
  const path = join(directory, name);
  writeFileSync(path, `#!/bin/sh\n${body}\n`, { mode: 0o755 });
  return path;
}

interface Given {
  readonly timeout?: string;
  readonly parameters?: Json;
  readonly signal?: AbortSignal;
}

function run(words: readonly string[], { timeout = '5s', parameters = {}, signal }: Given = {}) {
  const text = `summary: x\nrun: ${JSON.stringify(words)}\ntimeout: ${timeout}`;
  return runCheck(compileCheck(checkFile('x', text), language), parameters, signal);
}

function runCheck(check: ReturnType<typeof compileCheck>, parameters: Json, signal?: AbortSignal) {
  const around = surroundings(() => ({}))({ parameters: treeScope(fromJson(parameters)) });
  const searchPath = process.env.PATH ?? '';
  return runPluginCheck(check, around, {
    clock: systemClock,
    searchPath,
    signal: signal ?? new AbortController().signal,
  });
}

describe('a plugin', () => {
  test.each([
    [0, 'ok'],
    [1, 'warning'],
    [2, 'critical'],
    [3, 'unknown'],
  ])('that exits with %d is %s', async (code, state) => {
    const found = await run([script(`exit-${code}`, `echo "it says so"; exit ${code}`)]);
    expect(found).toEqual({ state, output: 'it says so', perfdata: [] });
  });

  test('that exits with another code is unknown and reports the code', async () => {
    expect(await run([script('exit-7', 'echo no; exit 7')])).toMatchObject({
      state: 'unknown',
      output: 'exit code 7: no',
    });
  });

  test('can emit performance data on its first line and after later lines', async () => {
    const path = script('perf', `printf 'OK | a=1s;2;3\\nlong text\\nmore | b=2%%\\n c=3B\\n'`);
    const { output, perfdata } = await run([path]);
    expect(output).toBe('OK\nlong text\nmore');
    expect(perfdata.map(({ label, value, unit }) => [label, value, unit])).toEqual([
      ['a', 1, 's'],
      ['b', 2, '%'],
      ['c', 3, 'B'],
    ]);
  });

  test('receives its arguments unchanged, without a shell', async () => {
    const path = script('args', `for each in "$@"; do echo "<$each>"; done`);
    const nasty = 'a b; touch /tmp/pwned $(id) `id` "\' *';
    const { output } = await run([path, '-H', '{{parameters.host}}', ''], {
      parameters: { host: nasty },
    });
    expect(output).toBe(`<-H>\n<${nasty}>\n<>`);
  });

  test('in the original format has each macro expanded into one argument', async () => {
    const path = script('macros', `for each in "$@"; do echo "<$each>"; done`);
    const text = `script: "${path} $mode$ '$nobody | a b$' $host$"\nmode: -x`;
    const check = compileCheck(checkFile('x', text, 'check'), language);
    expect(await runCheck(check, { host: '$mode$; id' })).toMatchObject({
      output: '<-x>\n<a b>\n<$mode$; id>',
    });
    expect(await runCheck(check, {})).toMatchObject({
      state: 'unknown',
      output: 'the macro $host$ has no value and no default',
    });
  });

  test("does not inherit the agent's environment", async () => {
    process.env.OPSBRO_TEST_SECRET = 'x';
    const { output } = await run([script('env', 'env')]);
    delete process.env.OPSBRO_TEST_SECRET;
    expect(output).not.toContain('OPSBRO_TEST_SECRET');
  });

  test('that is missing or lacks a value is unknown with a reason', async () => {
    expect(await run([join(directory, 'nobody')])).toMatchObject({
      state: 'unknown',
      output: expect.stringMatching(/^the program .*nobody was not found/),
    });
    expect(await run(['true', '{{parameters.gone}}'])).toMatchObject({
      state: 'unknown',
      output: expect.stringContaining('parameters has no value “gone”'),
    });
  });

  test('that times out is killed with its children', async () => {
    const pidFile = join(directory, 'child-pid');
    const path = script('slow', `trap '' TERM\nsleep 60 & echo $! > ${pidFile}\nwait\nsleep 60`);
    const begunMs = systemClock.nowMs();
    expect(await run([path], { timeout: '1s' })).toMatchObject({
      state: 'unknown',
      output: 'timed out after 1 s',
    });
    benchmarkTarget(systemClock.nowMs() - begunMs, 5_000);
    const pid = Number(readFileSync(pidFile, 'utf8'));
    await expect.poll(() => isRunning(pid)).toBe(false);
  });

  test('with endless output is read up to a limit', async () => {
    const { output, state } = await run([script('loud', 'head -c 5000000 /dev/zero | tr "\\0" x')]);
    expect(state).toBe('ok');
    expect(output).toHaveLength(65_536);
  });

  test('whose child keeps its output open does not block the check', async () => {
    const groupFile = join(directory, 'group');
    const begunMs = systemClock.nowMs();
    const found = await run([
      script(
        'daemon',
        `(sleep 20; touch ${directory}/child-ended) & echo $$ >${groupFile}; echo done`,
      ),
    ]);
    process.kill(-Number(readFileSync(groupFile, 'utf8')), 'SIGKILL');
    expect(found).toMatchObject({ state: 'ok', output: 'done' });
    expect(existsSync(join(directory, 'child-ended'))).toBe(false);
    benchmarkTarget(systemClock.nowMs() - begunMs, 10_000);
  });

  test('is killed when the agent stops', async () => {
    const stop = new AbortController();
    const running = run([script('sleeps', 'exec sleep 60')], { signal: stop.signal });
    setImmediate(() => stop.abort());
    expect(await running).toMatchObject({ state: 'unknown' });
    await delay(KILL_GRACE_MS);
  });
});

function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    return false;
  }
}

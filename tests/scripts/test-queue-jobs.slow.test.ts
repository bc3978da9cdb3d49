import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { canIsolate, runJob } from '@/scripts/test-queue/run-job.mjs';
import type { Job } from '@/scripts/test-queue/schedule.mjs';
import { listen } from '@/server/api/http/listen';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'opsbro-queue-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

async function run(script: string, rest: Partial<Job> = {}, signal = new AbortController().signal) {
  const timing = { cpuSeconds: 1, seconds: 1 };
  const job = { name: 'job', command: ['sh', '-c', script], needs: [], timing, ...rest };
  const outcome = await runJob(job, directory, signal);
  return { ...outcome, output: readFileSync(outcome.log ?? '', 'utf8') };
}

const reports = (state: string) =>
  `echo '{"tests":[{"file":"a","state":"${state}"}],"timings":{}}' >"$OPSBRO_TEST_RESULTS"`;

test.each([
  [reports('passed'), ['a'], undefined],
  [reports('passed'), ['a', 'b'], 'no result for b'],
  [reports('failed'), ['a'], 'a test failed'],
  [`${reports('passed')}; exit 3`, ['a'], 'exit status 3'],
  ['true', ['a'], 'no result for a'],
  ['kill -KILL $$', [], 'exit status SIGKILL'],
  ['exec no-such-program', [], 'exit status 127'],
])('%s for the files %j ends as: %s', async (script, files, failure) => {
  expect((await run(script, { files })).failure).toBe(failure);
});

describe.runIf(canIsolate())('an isolated job', () => {
  const isolated = { isIsolated: true };

  test('can use a port that is in use outside, and sees no other process', async () => {
    await using server = createServer();
    const port = await listen(server, '127.0.0.1', 0);
    const script = `node -e "net.createServer().listen(${port}, '127.0.0.1').unref()" && ps -eo args`;
    const { failure, output } = await run(script, isolated);
    expect(failure, output).toBeUndefined();
    expect(output).toContain('ps -eo args');
    expect(output).not.toContain('vitest');
  });

  test('fails if it leaves a process behind, even in another session', async () => {
    const { failure, output } = await run('setsid sleep 600 &', isolated);
    expect(failure).toBe('exit status 1');
    expect(output).toMatch(/left behind:.*sleep 600/s);
  });

  test('is killed at the deadline', async () => {
    const [controller, started] = [new AbortController(), join(directory, 'started')];
    const outcome = run(`touch ${started}; sleep 600`, isolated, controller.signal);
    await expect.poll(() => existsSync(started)).toBe(true);
    controller.abort('late');
    expect((await outcome).failure).toBe('late');
  });
});

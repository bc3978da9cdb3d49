import { setImmediate as tick } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { planJobs } from '@/scripts/test-queue/jobs.mjs';
import { runQueue } from '@/scripts/test-queue/run-queue.mjs';
import { type Job, longestFirst, nextJob } from '@/scripts/test-queue/schedule.mjs';

function job(name: string, cpuSeconds: number, seconds: number, rest: Partial<Job> = {}): Job {
  return { name, command: [], needs: [], timing: { cpuSeconds, seconds }, ...rest };
}

const names = (jobs: readonly Job[]) => jobs.map(({ name }) => name);

/** The jobs that start before any ends. */
function firstToStart(jobs: readonly Job[], cores: number): string[] {
  const running: Job[] = [];
  for (;;) {
    const queued = longestFirst(jobs).filter((each) => !running.includes(each));
    const next = nextJob({ queued, running, passed: new Set() }, cores);
    if (next === undefined) return names(running);
    running.push(next);
  }
}

test('a short preparation starts before longer jobs if a long job needs it', () => {
  const jobs = [
    job('lint', 60, 60),
    job('hosts', 9, 300, { needs: ['roots'] }),
    job('roots', 5, 5),
  ];
  expect(names(longestFirst(jobs))).toEqual(['roots', 'hosts', 'lint']);
});

test('waiting jobs run beside computing ones, but computing ones do not pile up', () => {
  const waiting = ['w1', 'w2', 'w3'].map((name) => job(name, 30, 300));
  const computing = ['c1', 'c2', 'c3', 'c4'].map((name) => job(name, 120, 100));
  expect(firstToStart([...computing, ...waiting], 2)).toEqual(['w1', 'w2', 'w3', 'c1', 'c2']);
  expect(firstToStart([...computing, ...waiting], 0)).toEqual(['w1']);
});

test('sensitive jobs run together only if they mostly wait', () => {
  const started = (...cpuSeconds: number[]) => {
    const jobs = cpuSeconds.map((cpu) => job(`${cpu} %`, cpu, 100, { isSensitive: true }));
    return firstToStart([...jobs, job('other', 1, 10)], 8);
  };
  expect(started(90, 1)).toEqual(['90 %', 'other']);
  expect(started(37, 17)).toEqual(['37 %', 'other']);
  expect(started(28, 17, 10)).toEqual(['28 %', '17 %', 'other']);
});

test('sensitive jobs start early, because they would otherwise end the run one by one', () => {
  const jobs = ['a', 'b', 'c'].map((name) => job(name, 1, 100, { isSensitive: true }));
  expect(names(longestFirst([job('long', 1, 200), ...jobs]))).toEqual(['a', 'b', 'c', 'long']);
  const longer = job('longer', 1, 150, { isSensitive: true });
  expect(names(longestFirst([...jobs, longer]))).toEqual(['longer', 'a', 'b', 'c']);
});

async function failures(
  jobs: Job[],
  fail: (name: string) => string | undefined,
  signal: AbortSignal,
) {
  const outcomes = await runQueue(jobs, {
    cores: 0,
    signal,
    async run(job) {
      await tick();
      return { job, failure: fail(job.name), tests: [], timings: {} };
    },
  });
  return Object.fromEntries(outcomes.map(({ job, failure }) => [job.name, failure ?? 'passed']));
}

test('a failure stops only the jobs that need the failed one, and they fail too', async () => {
  const jobs = [job('roots', 1, 9), job('hosts', 1, 1, { needs: ['roots'] }), job('lint', 1, 1)];
  const fail = (name: string) => (name === 'roots' ? 'broken' : undefined);
  expect(await failures(jobs, fail, new AbortController().signal)).toEqual({
    roots: 'broken',
    hosts: 'NOT RUN: needs roots',
    lint: 'passed',
  });
});

test('jobs that the deadline leaves in the queue fail', async () => {
  const controller = new AbortController();
  const jobs = [job('first', 1, 9), job('second', 1, 1)];
  expect(await failures(jobs, () => void controller.abort('late'), controller.signal)).toEqual({
    first: 'passed',
    second: 'NOT RUN: late',
  });
});

test('every file is planned once: in batches, with the preparations that they need', () => {
  const suite = { name: 'package', config: 'vitest.config.ts', needs: ['packages'] };
  const short = [...'abcdefg'];
  const timings = Object.fromEntries(short.map((file) => [file, { cpuSeconds: 5, seconds: 15 }]));
  const jobs = planJobs([], new Map([...short, 'new'].map((file) => [file, suite])), timings);
  expect(jobs.map(({ name, files }) => files?.join('') ?? name)).toEqual([
    'abcdef',
    'gnew',
    'packages',
    'tarball',
    'build',
  ]);
});

test('an exclusive job neither joins other jobs nor is joined by them', () => {
  const guests = job('guests', 10, 100, { isExclusive: true });
  expect(firstToStart([guests, job('short', 1, 10)], 4)).toEqual(['guests']);
  const state = { queued: [guests], running: [job('long', 1, 200)], passed: new Set<string>() };
  expect(nextJob(state, 4)).toBeUndefined();
});

test('an exclusive job goes first, but a failed preparation does not hold back the others', async () => {
  const jobs = [
    job('long', 1, 200),
    job('guests', 10, 100, { isExclusive: true, needs: ['images'] }),
    job('images', 1, 1, { isPreparation: true, needs: ['roots'] }),
    job('roots', 1, 1, { isPreparation: true }),
  ];
  const startOrder = async (failing?: string) => {
    const started: Job[] = [];
    const run = async (job: Job) => {
      started.push(job);
      await tick();
      return { job, failure: job.name === failing ? 'failed' : undefined, tests: [], timings: {} };
    };
    await runQueue(jobs, { cores: 4, signal: new AbortController().signal, run });
    return names(started);
  };
  expect(await startOrder()).toEqual(['roots', 'images', 'guests', 'long']);
  expect(await startOrder('roots')).toEqual(['roots', 'long']);
});

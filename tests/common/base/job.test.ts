import { expect, test } from 'vitest';
import { Job, type JobOptions } from '@/common/base/job';
import { FakeClock } from '../../support/fake-clock';

interface Plan extends Partial<Pick<JobOptions, 'claim' | 'onStandby'>> {
  readonly durationMs?: number;
  /** The outcome of each run: its pause, or its failure. Later runs return one second. */
  readonly outcomes?: readonly (number | Error)[];
}

function rig({ durationMs = 0, outcomes = [], ...options }: Plan = {}) {
  const clock = new FakeClock();
  const startsMs: number[] = [];
  const errors: string[] = [];
  async function run(): Promise<number> {
    const outcome = outcomes[startsMs.length] ?? 1_000;
    startsMs.push(clock.nowMs());
    if (durationMs > 0) await new Promise<void>((resolve) => clock.after(durationMs, resolve));
    if (outcome instanceof Error) throw outcome;
    return outcome;
  }
  const onError = (reason: string) => errors.push(reason);
  const job = new Job({ clock, pauseMs: 1_000, run, onError, ...options });
  return { clock, job, startsMs, errors };
}

test('a job pauses before each run, continues after a failure, and ends when stopped', async () => {
  const { clock, job, startsMs, errors } = rig({ durationMs: 100, outcomes: [new Error('full')] });
  job.start();
  await clock.advance(3_500);
  await job.stop();
  await clock.advance(5_000);
  expect(startsMs).toEqual([1_000, 2_100, 3_200]);
  expect(errors).toEqual(['full']);
});

test('a run chooses the next pause, or waits to be woken', async () => {
  const { clock, job, startsMs } = rig({ outcomes: [0, 5_000, Number.POSITIVE_INFINITY] });
  job.start();
  await clock.advance(10_000);
  expect(clock.pendingTimers).toBe(0);
  await job.wake();
  expect(startsMs).toEqual([1_000, 1_000, 6_000, 10_000]);
});

test('wakes during a run share one further run, and resolve after it', async () => {
  const { clock, job, startsMs } = rig({ durationMs: 100 });
  job.wakeWithin(0);
  await clock.advance(50);
  const endsMs = [job.wake(), job.wake()].map((done) => done.then(() => clock.nowMs()));
  await clock.advance(1_200);
  expect(await Promise.all(endsMs)).toEqual([200, 200]);
  expect(startsMs).toEqual([0, 100, 1_200]);
});

test.each([
  ['before a run', 500, [300, 200, 400], [700]],
  ['after the next run', 500, [2_000], [1_000]],
  ['during a run', 1_050, [10], [1_000, 1_100]],
  ['after the current run', 1_050, [300], [1_000, 1_350]],
])('the earliest wake applies: one that is due %s', async (_, atMs, delaysMs, expected) => {
  const { clock, job, startsMs } = rig({ durationMs: 100 });
  job.start();
  await clock.advance(atMs);
  for (const delayMs of delaysMs) job.wakeWithin(delayMs);
  await clock.advance(1_700 - atMs);
  expect(startsMs).toEqual(expected);
});

test('a stop aborts the signal, waits for the run, and discards its failure and all wakes', async () => {
  const { clock, job, startsMs, errors } = rig({
    durationMs: 100,
    outcomes: [new Error('closed')],
  });
  job.wakeWithin(0);
  await clock.advance(50);
  void job.wake();
  const stoppedMs = job.stop().then(() => clock.nowMs());
  expect(job.signal.aborted).toBe(true);
  await clock.advance(100);
  await job.wake();
  job.wakeWithin(0);
  expect([await stoppedMs, startsMs, errors, clock.pendingTimers]).toEqual([100, [0], [], 0]);
});

test('a job stands by while its claim is lost, and resumes with it', async () => {
  const claim = { isHeld: true };
  const standbysMs: number[] = [];
  const { clock, job, startsMs } = rig({ claim, onStandby: () => standbysMs.push(clock.nowMs()) });
  job.start();
  await clock.advance(1_000);
  claim.isHeld = false;
  await clock.advance(1_500);
  await job.wake();
  claim.isHeld = true;
  await clock.advance(1_000);
  expect([startsMs, standbysMs]).toEqual([
    [1_000, 3_500],
    [2_000, 2_500],
  ]);
});

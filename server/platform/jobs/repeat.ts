import type { Clock } from '@/common/base/clock';

/**
 * Runs `work`, which must not reject, with a pause before each run.
 * @returns a function that stops it and waits for the current run
 */
export function repeat(clock: Clock, pauseMs: number, work: () => Promise<void>) {
  let isStopped = false;
  let running = Promise.resolve();
  let cancel = clock.after(pauseMs, run);

  function run(): void {
    running = work().then(() => {
      if (!isStopped) cancel = clock.after(pauseMs, run);
    });
  }

  return async (): Promise<void> => {
    isStopped = true;
    cancel();
    await running;
  };
}

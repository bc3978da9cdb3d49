import type { Cancel, Clock } from './clock';

export interface RepeatOptions {
  readonly clock: Clock;
  /** Delay between the end of one run and the next, and before the first. */
  readonly pauseMs: number;
  /** Called when a run fails. Later runs continue. */
  readonly onError: (error: unknown) => void;
}

/**
 * Runs a task repeatedly without overlap.
 * @returns a stop function that resolves when the current run ends
 */
export function repeat(
  work: () => Promise<void>,
  { clock, onError, pauseMs }: RepeatOptions,
): () => Promise<void> {
  let isStopped = false;
  let working: Promise<void> = Promise.resolve();
  let cancel: Cancel = () => undefined;
  const arm = (): void => {
    cancel = clock.after(pauseMs, () => {
      working = work()
        .catch(onError)
        .then(() => {
          if (!isStopped) arm();
        });
    });
  };
  arm();
  return async () => {
    isStopped = true;
    cancel();
    await working;
  };
}

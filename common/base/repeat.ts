import type { Cancel, Clock } from './clock';

export interface RepeatOptions {
  readonly clock: Clock;
  /** From the end of one time to the start of the next; before the first as well. */
  readonly pauseMs: number;
  /** One time failed; the next comes all the same. */
  readonly onError: (error: unknown) => void;
}

/**
 * Does something again and again, never twice at once.
 * @returns how to end it: resolves when the time that is under way has ended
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

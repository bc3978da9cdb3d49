'use client';
import { createStore, useStore } from './store';

/** Calls awaiting reauthentication. */
interface PendingReauth {
  readonly answer: (given: boolean) => void;
  readonly answered: Promise<boolean>;
}

const wanted = createStore<PendingReauth | null>(null);

/** Whether the reauthentication dialog should be open. */
export const useReauthRequested = () => useStore(wanted, null) !== null;

/**
 * Opens the reauthentication dialog. Concurrent calls share it.
 * @returns true on success; false if the user cancelled
 */
export function requestReauth(): Promise<boolean> {
  const now = wanted.get();
  if (now !== null) return now.answered;
  let answer: (given: boolean) => void = () => {};
  const answered = new Promise<boolean>((resolve) => {
    answer = resolve;
  });
  wanted.set({ answer, answered });
  return answered;
}

/** Closes the dialog and resumes or rejects the waiting calls. */
export function handleReauth(given: boolean): void {
  const now = wanted.get();
  wanted.set(null);
  now?.answer(given);
}

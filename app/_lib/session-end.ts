'use client';
import { createStore, useStore } from './store';

const isEnded = createStore(false);
let lastEdited: Element | undefined;

if (typeof document !== 'undefined') {
  document.addEventListener('input', ({ target }) => {
    if (target instanceof Element && target.closest('main form, dialog form')) lastEdited = target;
  });
}

/** Whether the page stayed open after its session ended. */
export const useIsSessionEnded = (): boolean => useStore(isEnded, false);

/** @returns false if nothing was entered in a form that is still shown */
export function holdPageForInput(): boolean {
  if (lastEdited?.isConnected) isEnded.set(true);
  return isEnded.get();
}

export function releasePage(): void {
  isEnded.set(false);
}

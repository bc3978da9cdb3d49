'use client';
import { createStore, useStore } from '@/app/_lib/store';

/** Global dialogs, loaded on first use. */
export type ShellWindow = 'palette' | 'keys' | 'copy';

const opened = createStore<ShellWindow | null>(null);

export const useShellWindow = () => useStore(opened, null);
export const openShellWindow = (which: ShellWindow) => opened.set(which);
export const closeShellWindow = () => opened.set(null);

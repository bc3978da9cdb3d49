'use client';
import { createStore, useStore } from '@/app/_lib/store';

export interface LabHistoryEntry {
  readonly expression: string;
  readonly pack: string;
}

const KEY = 'opsbro-lab-history';
const RETAINED_MAX = 20;
const NONE: readonly LabHistoryEntry[] = [];

const history = createStore(NONE);
let isLoaded = false;

/** This browser's expression history, newest first. */
export function useLabHistory(): readonly LabHistoryEntry[] {
  return useStore(history, NONE);
}

export function loadLabHistory(): void {
  if (isLoaded) return;
  isLoaded = true;
  history.set(readHistory(localStorage.getItem(KEY)));
}

export function addToLabHistory(tried: LabHistoryEntry): void {
  history.set(withHistoryEntry(history.get(), tried));
  localStorage.setItem(KEY, JSON.stringify(history.get()));
}

export function clearLabHistory(): void {
  history.set(NONE);
  localStorage.removeItem(KEY);
}

/** Prepends an entry and removes its duplicates. */
export function withHistoryEntry(
  kept: readonly LabHistoryEntry[],
  tried: LabHistoryEntry,
): readonly LabHistoryEntry[] {
  const others = kept.filter(
    ({ expression, pack }) => expression !== tried.expression || pack !== tried.pack,
  );
  return [tried, ...others].slice(0, RETAINED_MAX);
}

/** Browser storage may be outdated or malformed. */
export function readHistory(text: string | null): readonly LabHistoryEntry[] {
  try {
    const read: unknown = JSON.parse(text ?? '[]');
    return Array.isArray(read) ? read.filter(isTried).slice(0, RETAINED_MAX) : NONE;
  } catch {
    return NONE;
  }
}

function isTried(value: unknown): value is LabHistoryEntry {
  if (typeof value !== 'object' || value === null) return false;
  const { expression, pack } = value as Partial<Record<keyof LabHistoryEntry, unknown>>;
  return typeof expression === 'string' && typeof pack === 'string';
}

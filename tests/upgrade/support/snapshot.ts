import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { FIXTURES } from './paths';

/** One area of the release's public surface, an entry per line. Snapshots are never regenerated. */
export function released(area: string): string[] {
  return readFileSync(join(FIXTURES, 'surface', `${area}.txt`), 'utf8')
    .trimEnd()
    .split('\n');
}

export function expectNothingRemoved(area: string, current: Iterable<string>): void {
  const present = new Set(current);
  const removed = released(area).filter((entry) => !present.has(entry));
  expect(
    removed,
    `Removed from ${area} since release 1. Restore these, or keep them as aliases`,
  ).toEqual([]);
}

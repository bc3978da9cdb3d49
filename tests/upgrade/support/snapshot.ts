import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { RELEASES } from './paths';

/** The content of a fixture file in each release that has it. */
export function fixtureTexts(file: string): string[] {
  return RELEASES.map(({ fixtures }) => join(fixtures, file))
    .filter(existsSync)
    .map((path) => readFileSync(path, 'utf8'));
}

export function fixtureLines(file: string): string[] {
  return fixtureTexts(file).flatMap((text) => text.trimEnd().split('\n'));
}

/** One area of the public surface of all releases. Snapshots are never regenerated. */
export function released(area: string): string[] {
  const entries = fixtureLines(`surface/${area}.txt`);
  expect(entries, `Snapshot of ${area}`).not.toEqual([]);
  return entries;
}

export function missingFrom(area: string, current: Iterable<string>): string[] {
  const present = new Set(current);
  return released(area).filter((entry) => !present.has(entry));
}

export function expectNothingRemoved(area: string, current: readonly string[]): void {
  const directory = process.env.OPSBRO_RECORD_SURFACE;
  if (directory) recordAdditions(directory, area, current);
  expect(
    missingFrom(area, current),
    `Removed from ${area} since a release. Restore these, or keep them as aliases`,
  ).toEqual([]);
}

/** Writes the snapshot of a new release. */
function recordAdditions(directory: string, area: string, current: readonly string[]): void {
  const known = new Set(released(area));
  const added = [...new Set(current)].filter((entry) => !known.has(entry)).sort();
  if (added.length === 0) return;
  writeFileSync(join(directory, `${area}.txt`), `${added.join('\n')}\n`, { flag: 'a' });
}

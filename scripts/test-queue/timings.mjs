// The recorded cost of each test file and job, from which the queue plans a run.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../lib/set-up.mjs';

/** @typedef {import('./schedule.mjs').Timing} Timing */

const FILE = join(root, 'tests/timings.tsv');
const HEADER = 'name\tcpu_seconds\tseconds';

/** @returns {Record<string, Timing>} */
export function readTimings() {
  const rows = readFileSync(FILE, 'utf8').trim().split('\n').slice(1);
  return Object.fromEntries(
    rows
      .map((row) => row.split('\t'))
      .map(([name, cpu, seconds]) => [name, { cpuSeconds: Number(cpu), seconds: Number(seconds) }]),
  );
}

/**
 * @param {Readonly<Record<string, Timing>>} timings
 * @param {string} [path]
 */
export function writeTimings(timings, path = FILE) {
  const rows = Object.entries(timings).map(([name, { cpuSeconds, seconds }]) =>
    [name, Math.ceil(cpuSeconds), Math.ceil(seconds)].join('\t'),
  );
  writeFileSync(path, `${[HEADER, ...rows.sort()].join('\n')}\n`);
}

/**
 * @param {string} name
 * @param {Readonly<Record<string, Timing>>} timings
 * @returns {Timing} an assumed one until it is recorded
 */
export function timingOf(name, timings) {
  return timings[name] ?? { cpuSeconds: 30, seconds: 50 };
}

/**
 * @param {readonly string[]} names
 * @param {Readonly<Record<string, Timing>>} timings
 * @returns {Timing} of running them one after another
 */
export function totalTiming(names, timings) {
  const each = names.map((name) => timingOf(name, timings));
  return {
    cpuSeconds: each.reduce((total, { cpuSeconds }) => total + cpuSeconds, 0),
    seconds: each.reduce((total, { seconds }) => total + seconds, 0),
  };
}

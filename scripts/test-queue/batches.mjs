// Loading the server costs a Vitest process over ten seconds, so files of a suite share one.
import { timingOf, totalTiming } from './timings.mjs';

/** @typedef {Readonly<Record<string, import('./schedule.mjs').Timing>>} Timings */

/**
 * The longest useful batch: a small run needs short ones to use more than one core, and an
 * interruption loses the running ones.
 * @param {readonly string[]} files all of the run
 * @param {Timings} timings
 */
export function batchSecondsMax(files, timings) {
  return Math.min(Math.max(totalTiming(files, timings).seconds / 8, 90), 600);
}

/**
 * Groups files that wait, and files that compute, so that a batch has a steady load.
 * @param {readonly string[]} files
 * @param {Timings} timings
 * @param {number} secondsMax only a single file may exceed it
 * @returns {string[][]}
 */
export function batches(files, timings, secondsMax) {
  /** @param {string} file */
  const load = (file) => {
    const { cpuSeconds, seconds } = timingOf(file, timings);
    return cpuSeconds / Math.max(seconds, 1);
  };
  /** @type {string[][]} */
  const all = [];
  for (const file of files.toSorted((a, b) => load(a) - load(b) || (a < b ? -1 : 1))) {
    const open = all.at(-1);
    if (open && totalTiming([...open, file], timings).seconds <= secondsMax) open.push(file);
    else all.push([file]);
  }
  return all;
}

// One control group per job gives it a CPU weight, and measures all of its processes.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const MOUNT = '/sys/fs/cgroup';

/**
 * @typedef {object} Cgroup
 * @property {string} directory in the unified hierarchy, for `readUsage`
 * @property {readonly string[]} directories those that a process must enter
 * @property {() => Promise<void>} remove kills the processes that remain in it
 */

/**
 * @param {string} name
 * @param {number} weight as in `cpu.weight`, where 100 is the default
 * @returns {Cgroup | undefined} undefined without root or cgroups
 */
export function createCgroup(name, weight) {
  const isHybrid = existsSync(join(MOUNT, 'unified'));
  /** @type {string[]} */
  const directories = [];
  /** @type {(mount: string, line: RegExp) => string} */
  const create = (mount, line) => {
    const own = line.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1] ?? '';
    const directory = join(MOUNT, mount, own, name);
    mkdirSync(directory);
    directories.push(directory);
    return directory;
  };
  try {
    const directory = create(isHybrid ? 'unified' : '', /^0::(.*)/m);
    if (isHybrid) {
      const cpu = create('cpu', /[:,]cpu[,:][^/]*(.*)/);
      writeFileSync(join(cpu, 'cpu.shares'), String(Math.round(weight * 10.24)));
    } else if (existsSync(join(directory, 'cpu.weight'))) {
      writeFileSync(join(directory, 'cpu.weight'), String(weight));
    }
    return { directory, directories, remove: () => remove(directories) };
  } catch {
    void remove(directories);
    return undefined;
  }
}

/** @param {readonly string[]} directories */
async function remove(directories) {
  for (let attempt = 0; attempt < 100; attempt++) {
    const left = directories.filter((directory) => existsSync(directory));
    if (left.length === 0) return;
    for (const file of left.map((directory) => join(directory, 'cgroup.kill')))
      if (existsSync(file)) writeFileSync(file, '1');
    if (spawnSync('find', [...left, '-depth', '-type', 'd', '-delete']).status !== 0)
      await sleep(100);
  }
}

/**
 * Counters of a group. Their `seconds` stand still while all of its processes wait for a CPU, so
 * that a difference hardly depends on the other jobs.
 * @param {string} directory
 * @returns {import('./schedule.mjs').Timing}
 */
export function readUsage(directory) {
  /** @type {(file: string, pattern: RegExp) => number} */
  const seconds = (file, pattern) => {
    const path = join(directory, file);
    return existsSync(path) ? Number(pattern.exec(readFileSync(path, 'utf8'))?.[1] ?? 0) / 1e6 : 0;
  };
  return {
    cpuSeconds: seconds('cpu.stat', /^usage_usec (\d+)/m),
    seconds: performance.now() / 1_000 - seconds('cpu.pressure', /^full .*total=(\d+)/m),
  };
}

/**
 * @param {string} directory
 * @param {import('./schedule.mjs').Timing} before
 * @returns {import('./schedule.mjs').Timing}
 */
export function usageSince(directory, before) {
  const { cpuSeconds, seconds } = readUsage(directory);
  return { cpuSeconds: cpuSeconds - before.cpuSeconds, seconds: seconds - before.seconds };
}

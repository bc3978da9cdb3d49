import { execFile, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { constants, setPriority } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { agentEnvironment } from '../agent-environment.mjs';
import { stopProcess } from '../agent-process.mjs';
import { root } from '../set-up.mjs';
import { setOrderFailure } from './order-check.mjs';

const bundle = join(root, 'dist/agent/opsbro.mjs');
const LOCK_RETRY_MS = 10_000;

/**
 * @typedef {object} DemoAgentOptions
 * @property {import('./demo-names.mjs').DemoName} called
 * @property {string} directory its data directory
 * @property {string} nodeId
 * @property {Awaited<ReturnType<typeof import('./demo-line.mjs').openDemoLine>>} line to the server
 * @property {string} serverKey
 * @property {readonly string[]} flags
 * @property {string} listen the gossip address and port, stable across restarts
 */

/**
 * A real agent process that gossips on loopback and supports fault injection. It gets its zone's
 * keys and peers from the server as usual.
 * @param {DemoAgentOptions} options
 */
export function startDemoAgent({ called, directory, nodeId, line, serverKey, flags, listen }) {
  const words = [
    ...[...flags, bundle, 'agent', 'start', '--data', directory],
    ...['--server', line.url, '--server-key', serverKey, '--name', called.name],
    ...['--groups', called.groups.join(','), '--zone', called.zone, '--gossip-profile', 'local'],
    ...['--gossip-listen', listen, '--allowlist-directory', directory],
  ];
  const environment = agentEnvironment(process.env);
  let child = begin();
  /** @type {import('node:child_process').ChildProcess | undefined} */
  let strain;

  /** @type {import('node:child_process').ChildProcess | undefined} */
  let holder;
  /** @type {NodeJS.Timeout | undefined} */
  let lockTimer;

  function begin() {
    return spawn(process.execPath, words, {
      cwd: root,
      env: environment,
      detached: true,
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
  }

  return {
    name: called.name,
    zone: called.zone,
    nodeId,
    listen,
    isRunning: () => child.exitCode === null && child.signalCode === null,
    /** Simulates a power loss. */
    kill: () => void child.kill('SIGKILL'),
    pause: () => void child.kill('SIGSTOP'),
    resume: () => void child.kill('SIGCONT'),
    /** Disconnects from the server but stays reachable by peers. */
    cut: () => line.cut(),
    mend: () => line.mend(),
    start() {
      if (child.exitCode !== null || child.signalCode !== null) child = begin();
    },
    /** Leaves gracefully, as before a planned shutdown. */
    async leave() {
      const leaving = [bundle, 'gossip', 'leave', '--data', directory];
      await promisify(execFile)(process.execPath, leaving, { cwd: root, env: environment });
      await stopProcess(child);
    },
    /** @param {boolean} isFailing */
    setOrderFailure: (isFailing) => setOrderFailure(directory, isFailing),
    /** Loads one CPU, which all agents observe. @param {number} durationMs */
    strain(durationMs) {
      strain = keepBusy(durationMs);
    },
    /** Holds a lock with `opsbro lock`, and acquires it again after a failure. @param {string} name */
    holdLock(name) {
      const locking = [...flags, bundle, 'lock', name, '--data', directory, '--', 'cat'];
      const hold = () => {
        if (holder?.exitCode === null && holder.signalCode === null) return;
        // `cat` runs until its input closes, so it cannot outlive the launcher.
        holder = spawn(process.execPath, locking, {
          cwd: root,
          env: environment,
          detached: true,
          stdio: ['pipe', 'ignore', 'ignore'],
        });
      };
      hold();
      lockTimer = setInterval(hold, LOCK_RETRY_MS);
    },
    memoryBytes: () => memoryOf(child.pid),
    async stop() {
      clearInterval(lockTimer);
      line.close();
      strain?.kill('SIGKILL');
      child.kill('SIGCONT');
      holder?.stdin?.end();
      holder?.kill('SIGTERM');
      return stopProcess(child);
    },
  };
}

/**
 * Keeps one CPU busy at low priority.
 * @param {number} durationMs
 */
function keepBusy(durationMs) {
  const program = `for (const end = Date.now() + ${durationMs}; Date.now() < end; );`;
  const child = spawn(process.execPath, ['-e', program], { stdio: 'ignore' });
  if (child.pid !== undefined) setPriority(child.pid, constants.priority.PRIORITY_LOW);
  return child;
}

/**
 * A process's proportional set size in bytes; 0 if unknown.
 * @param {number | undefined} pid
 */
function memoryOf(pid) {
  try {
    const rollup = readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8');
    return Number(/^Pss:\s+(\d+) kB$/m.exec(rollup)?.[1] ?? 0) * 1_024;
  } catch {
    return 0;
  }
}

import { execFile, spawn } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { agentEnvironment } from './agent-environment.mjs';
import { root } from './set-up.mjs';

const bundle = join(root, 'dist/agent/opsbro.mjs');

/**
 * The public key of a data directory's agent, created if missing.
 * @param {string} directory
 * @returns {Promise<string>} 32 bytes in base64
 */
export async function agentPublicKey(directory) {
  const words = [bundle, 'agent', 'print', 'public-key', '--data', directory];
  const { stdout } = await promisify(execFile)(process.execPath, words, {
    cwd: root,
    env: agentEnvironment(process.env),
  });
  return stdout.trim();
}

/**
 * The error line: the last line, or the one above a stack trace and the Node.js version.
 * @param {string} stderr the process's error output
 * @returns {string} without a trailing full stop; empty if there was no output
 */
export function reasonIn(stderr) {
  const lines = stderr.trim().split('\n');
  const crash = lines.findLast((line) => /^(\w*Error|FATAL ERROR)\b/.test(line));
  return (crash ?? lines.at(-1) ?? '').replace(/\.$/, '');
}

const RESTART_MS_MIN = 1_000;
const RESTART_MS_MAX = 30_000;

/**
 * Supervises an agent and restarts it with backoff if it exits.
 * @param {{ directory: string, name: string, server: string, serverKey: string, flags: readonly string[], options?: readonly string[], onEnd: (reason: string) => void }} launch `flags` are for Node.js, `options` for the agent
 */
export function keepAgent({ directory, name, server, serverKey, flags, options = [], onEnd }) {
  let stopped = false;
  let waitMs = RESTART_MS_MIN;
  /** @type {NodeJS.Timeout | undefined} */
  let timer;
  let child = start();

  function start() {
    const settings = ['--data', directory, '--server', server, '--server-key', serverKey];
    const named = name === '' ? [] : ['--name', name];
    const words = [...flags, bundle, 'agent', 'start', ...settings, ...named, ...options];
    const started = spawn(process.execPath, words, {
      cwd: root,
      env: agentEnvironment(process.env),
      detached: true,
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    });
    let stderr = '';
    started.stderr?.setEncoding('utf8').on('data', (text) => {
      stderr = (stderr + text).slice(-2_000);
    });
    const startedMs = performance.now();
    started.on('exit', (code, signal) => {
      if (stopped) return;
      if (performance.now() - startedMs > RESTART_MS_MAX) waitMs = RESTART_MS_MIN;
      const why = reasonIn(stderr) || (signal === null ? `exit code ${code}` : `signal ${signal}`);
      onEnd(`${why}; restarting in ${waitMs / 1_000} s`);
      timer = setTimeout(() => {
        child = start();
      }, waitMs);
      waitMs = Math.min(waitMs * 2, RESTART_MS_MAX);
    });
    return started;
  }

  return {
    /** @returns {Promise<void>} */
    stop() {
      stopped = true;
      clearTimeout(timer);
      return stopProcess(child);
    },
  };
}

const STOP_MS_MAX = 12_000;

/**
 * Stops a child gracefully, and kills it if it does not exit.
 * @param {import('node:child_process').ChildProcess} child
 * @returns {Promise<void>}
 */
export function stopProcess(child) {
  if (child.exitCode !== null || child.signalCode !== null) return Promise.resolve();
  return new Promise((resolve) => {
    const force = setTimeout(() => child.kill('SIGKILL'), STOP_MS_MAX);
    child.once('exit', () => {
      clearTimeout(force);
      resolve();
    });
    child.kill('SIGTERM');
  });
}

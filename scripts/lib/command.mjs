import { spawn } from 'node:child_process';
import { ScriptError } from './stages.mjs';

const HEAD_LINES = 12;
const TAIL_LINES = 20;

/**
 * Runs a program to completion, showing its output only on failure.
 * @param {string} program
 * @param {readonly string[]} words
 * @param {{ cwd: string, env?: Record<string, string>, failure: string }} options `failure` is the
 * message for a non-zero exit code, followed by an excerpt of the output.
 * @returns {Promise<void>}
 */
export function command(program, words, { cwd, env = {}, failure }) {
  return new Promise((resolve, reject) => {
    const child = spawn(program, words, {
      cwd,
      env: { ...process.env, ...env },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    // An orphaned build would collide with the next one.
    const stop = () => child.kill();
    process.on('exit', stop);
    /** @type {string[]} */
    const output = [];
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text) => output.push(text));
    }
    child.on('error', (error) =>
      reject(new ScriptError(`${failure} ${program}: ${error.message}`)),
    );
    child.on('close', (code) => {
      process.off('exit', stop);
      if (code === 0) return resolve();
      reject(new ScriptError(`${failure}\n\n${shortened(output.join(''))}`));
    });
  });
}

/**
 * Waits for all tasks before it reports the first failure, so that none is left running.
 * @param {readonly Promise<unknown>[]} tasks
 */
export async function allFinished(tasks) {
  for (const end of await Promise.allSettled(tasks)) {
    if (end.status === 'rejected') throw end.reason;
  }
}

/**
 * Some programs print the error first, others last.
 * @param {string} output
 */
function shortened(output) {
  const lines = output.trimEnd().split('\n');
  if (lines.length <= HEAD_LINES + TAIL_LINES) return lines.join('\n');
  return [...lines.slice(0, HEAD_LINES), '…', ...lines.slice(-TAIL_LINES)].join('\n');
}

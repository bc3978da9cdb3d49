import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Readable } from 'node:stream';
import type { Clock } from '@/common/base/clock';
import { formatDuration } from '@/common/base/duration';
import { messageOf } from '@/common/base/errors';
import { isWindows } from '@/common/node/is-windows';
import { withJournalAccess } from './selinux';

export interface PluginCall {
  readonly words: readonly string[];
  readonly timeoutMs: number;
  /** Aborting terminates the program and its child processes. */
  readonly signal: AbortSignal;
  /** `PATH`, the only variable inherited from the agent. */
  readonly searchPath: string;
  /** Further variables. */
  readonly environment?: Readonly<Record<string, string>> | undefined;
  /** The limit of standard output. Default: 64 KiB. */
  readonly outputBytesMax?: number;
}

/** How a program ended. */
export type PluginExit =
  | {
      readonly is: 'ended';
      readonly code: number;
      readonly stdout: string;
      readonly stderr: string;
    }
  | { readonly is: 'failed'; readonly reason: string };

/** The limit per output stream. The rest is discarded. */
const OUTPUT_BYTES_MAX = 65_536;
/**
 * The delay between SIGTERM and SIGKILL, so that the program is gone within a second of its
 * timeout.
 */
export const KILL_GRACE_MS = 500;
/** Output may still be in transit after exit, and child processes may keep the pipes open. */
const DRAIN_MS = 250;

/**
 * Runs a program in its own process group, without a shell or input. A timeout terminates the whole
 * group. Never rejects.
 */
export async function runPlugin(call: PluginCall, clock: Clock): Promise<PluginExit> {
  try {
    return await spawnPlugin(call, clock);
  } catch (error) {
    // Node.js throws some errors, such as EPERM for a file capability, instead of emitting them.
    return { is: 'failed', reason: messageOf(error) };
  }
}

async function spawnPlugin(call: PluginCall, clock: Clock): Promise<PluginExit> {
  const [program = '', ...given] = withJournalAccess(call.words);
  const variables = { ...call.environment, PATH: call.searchPath, LC_ALL: 'C' };
  const env = variables as unknown as NodeJS.ProcessEnv;
  const child = spawn(program, given, {
    detached: !isWindows,
    windowsHide: true,
    stdio: ['ignore', 'pipe', 'pipe'],
    env,
  });
  // Rejects with the cause. Without free file descriptors, the child has no streams.
  if (child.pid === undefined) await once(child, 'spawn');
  const stdout = new BoundedText(child.stdout, 'start', call.outputBytesMax);
  // The cause of a failure is usually at the end of the output.
  const stderr = new BoundedText(child.stderr, 'end');
  let isLate = false;
  const end = () => endGroup(child, clock);
  const cancel = clock.after(call.timeoutMs, () => {
    isLate = true;
    end();
  });
  call.signal.addEventListener('abort', end, { once: true });
  return new Promise<PluginExit>((resolve) => {
    child.once('exit', async (code, signal) => {
      await drained([stdout, stderr], clock);
      if (isLate)
        resolve({ is: 'failed', reason: `timed out after ${formatDuration(call.timeoutMs)}` });
      else if (code === null) resolve({ is: 'failed', reason: `terminated by ${signal}` });
      else resolve({ is: 'ended', code, stdout: stdout.text(), stderr: stderr.text() });
    });
  }).finally(() => {
    cancel();
    call.signal.removeEventListener('abort', end);
  });
}

/** A program's output, up to the size limit. */
class BoundedText {
  readonly #stream: Readable;
  readonly ended: Promise<void>;
  #retained = Buffer.alloc(0);

  constructor(stream: Readable, keeps: 'start' | 'end', bytesMax: number = OUTPUT_BYTES_MAX) {
    this.#stream = stream;
    this.ended = new Promise((resolve) => stream.once('close', () => resolve()));
    stream.on('error', () => undefined);
    stream.on('data', (piece: Buffer) => {
      if (keeps === 'start' && this.#retained.length === bytesMax) return;
      const all = Buffer.concat([this.#retained, piece]);
      this.#retained = keeps === 'start' ? all.subarray(0, bytesMax) : all.subarray(-bytesMax);
    });
  }

  text(): string {
    return this.#retained.toString('utf8');
  }

  close(): void {
    this.#stream.destroy();
  }
}

async function drained(outputs: readonly BoundedText[], clock: Clock): Promise<void> {
  await new Promise<void>((resolve) => {
    const cancel = clock.after(DRAIN_MS, resolve);
    void Promise.all(outputs.map(({ ended }) => ended)).then(() => {
      cancel();
      resolve();
    });
  });
  for (const output of outputs) output.close();
}

/** Sends SIGTERM to the group, then SIGKILL unless it has ended. */
function endGroup(child: ChildProcess, clock: Clock): void {
  if (!signalGroup(child, 'SIGTERM')) return;
  const cancel = clock.after(KILL_GRACE_MS, () => void signalGroup(child, 'SIGKILL'));
  child.once('exit', () => {
    if (!signalGroup(child, 0)) cancel();
  });
}

/**
 * A process group keeps its leader's PID while it has members.
 * @returns whether it has any
 */
function signalGroup({ pid, exitCode }: ChildProcess, signal: NodeJS.Signals | 0): boolean {
  if (pid === undefined || (isWindows && exitCode !== null)) return false;
  try {
    // Windows has no process groups, so the program's children survive there.
    return process.kill(isWindows ? pid : -pid, signal);
  } catch {
    return false;
  }
}

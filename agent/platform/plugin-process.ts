import { type ChildProcess, spawn } from 'node:child_process';
import type { Readable } from 'node:stream';
import type { Clock } from '@/common/base/clock';
import { formatDuration } from '@/common/base/duration';
import { isWindows } from '@/common/node/is-windows';

export interface PluginCall {
  readonly words: readonly string[];
  readonly timeoutMs: number;
  /** Aborting ends the program and all that it started. */
  readonly signal: AbortSignal;
  /** `PATH`, the only variable inherited from the agent. */
  readonly searchPath: string;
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

/** What is read of each of its outputs; the rest is thrown away. */
const OUTPUT_BYTES_MAX = 65_536;
/** Between asking it to end and ending it: a second after its time nothing of it is left. */
const PATIENCE_MS = 500;
/** What it wrote before its end may still be under way; what it started may hold the pipes open. */
const DRAIN_MS = 250;

/**
 * Runs a program without a shell, in a process group of its own, with nothing on its input. One that
 * takes too long is ended with all that it started. Never rejects.
 */
export function runPlugin(call: PluginCall, clock: Clock): Promise<PluginExit> {
  const [program = '', ...given] = call.words;
  const env = { PATH: call.searchPath, LC_ALL: 'C' } as unknown as NodeJS.ProcessEnv;
  const child = spawn(program, given, {
    detached: !isWindows,
    windowsHide: true,
    stdio: ['ignore', 'pipe', 'pipe'],
    env,
  });
  const stdout = new BoundedText(child.stdout, 'start');
  // Why a program failed is what it says last.
  const stderr = new BoundedText(child.stderr, 'end');
  let isLate = false;
  const end = () => endGroup(child, clock);
  const cancel = clock.after(call.timeoutMs, () => {
    isLate = true;
    end();
  });
  call.signal.addEventListener('abort', end, { once: true });
  return new Promise<PluginExit>((resolve) => {
    child.once('error', ({ message }) => resolve({ is: 'failed', reason: message }));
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

/** What a program wrote, as far as it is kept. */
class BoundedText {
  readonly #stream: Readable;
  readonly ended: Promise<void>;
  #kept = Buffer.alloc(0);

  constructor(stream: Readable, keeps: 'start' | 'end') {
    this.#stream = stream;
    this.ended = new Promise((resolve) => stream.once('close', () => resolve()));
    stream.on('error', () => undefined);
    stream.on('data', (piece: Buffer) => {
      if (keeps === 'start' && this.#kept.length === OUTPUT_BYTES_MAX) return;
      const all = Buffer.concat([this.#kept, piece]);
      this.#kept =
        keeps === 'start' ? all.subarray(0, OUTPUT_BYTES_MAX) : all.subarray(-OUTPUT_BYTES_MAX);
    });
  }

  text(): string {
    return this.#kept.toString('utf8');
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

/** Asks the whole group to end, and ends it when it does not. */
function endGroup(child: ChildProcess, clock: Clock): void {
  signalGroup(child, 'SIGTERM');
  clock.after(PATIENCE_MS, () => signalGroup(child, 'SIGKILL'));
}

/** A process group keeps its leader's PID while it has members. */
function signalGroup({ pid, exitCode }: ChildProcess, signal: NodeJS.Signals): void {
  if (pid === undefined || (isWindows && exitCode !== null)) return;
  try {
    // Windows has no process groups, so the program's children survive there.
    process.kill(isWindows ? pid : -pid, signal);
  } catch {
    // Nobody is left.
  }
}

import { spawn } from 'node:child_process';

const ERROR_LENGTH_MAX = 500;

/** Implements `Host.streamOutput`. */
export async function* streamOutput(
  [program = '', ...args]: readonly string[],
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const env = { LC_ALL: 'C' } as unknown as NodeJS.ProcessEnv;
  const child = spawn(program, args, { env, signal, stdio: ['ignore', 'pipe', 'pipe'] });
  let message = '';
  const append = (text: unknown): void => {
    message = `${message}${text}`.slice(0, ERROR_LENGTH_MAX);
  };
  child.on('error', append);
  child.stderr.on('data', append);
  const exitCode = new Promise<number | null>((resolve) => child.once('close', resolve));
  try {
    yield* child.stdout;
    if ((await exitCode) !== 0) throw new Error(`${program} failed: ${message.trim()}`);
  } finally {
    child.kill();
  }
}

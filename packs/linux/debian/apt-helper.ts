import { spawn } from 'node:child_process';

export const APT_HELPER = '/usr/lib/apt/apt-helper';

const ERROR_LENGTH_MAX = 500;

/**
 * Decompresses a package list with apt's own decoder. The agent runs without an optimizing
 * compiler, so decoding LZ4 in JavaScript costs seconds of CPU time.
 * @throws {Error} during iteration, if the list is unreadable or corrupt
 */
export async function* decompressWithApt(
  path: string,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const child = spawn(APT_HELPER, ['cat-file', path], {
    env: {},
    signal,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let message = '';
  const append = (text: unknown): void => {
    message = `${message}${text}`.slice(0, ERROR_LENGTH_MAX);
  };
  child.on('error', append);
  child.stderr.on('data', append);
  const exitCode = new Promise<number | null>((resolve) => child.once('close', resolve));
  try {
    yield* child.stdout;
    if ((await exitCode) !== 0) throw new Error(`apt-helper failed: ${message.trim()}`);
  } finally {
    child.kill();
  }
}

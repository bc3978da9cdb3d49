import type { Host, RunLimits } from '../host';

/** Returns the standard output of a program, and throws unless it exits with 0. */
export async function programOutput(
  host: Host,
  words: readonly string[],
  limits: RunLimits,
): Promise<string> {
  const exit = await host.run(words, limits);
  if (exit.is === 'failed') throw new Error(`${words[0]} failed: ${exit.reason}`);
  if (exit.code === 0) return exit.stdout;
  const reason = (exit.stderr || exit.stdout).trim().slice(-300) || `exit code ${exit.code}`;
  throw new Error(`${words[0]} failed: ${reason}`);
}

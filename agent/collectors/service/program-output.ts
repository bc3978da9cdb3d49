import type { Host, RunLimits } from '../host';

/** The size at which `Host.run` cuts off a program's output. */
const OUTPUT_BYTES_MAX = 65_536;

/** Describes output that reached the size limit and may be incomplete. */
export function truncationOf(stdout: string): string | undefined {
  return Buffer.byteLength(stdout) < OUTPUT_BYTES_MAX ? undefined : 'the output exceeds 64 KiB';
}

/** Returns the standard output of a program, and throws unless it is complete and the exit code is 0. */
export async function programOutput(
  host: Host,
  words: readonly string[],
  limits: RunLimits,
): Promise<string> {
  const exit = await host.run(words, limits);
  if (exit.is === 'failed') throw new Error(`${words[0]} failed: ${exit.reason}`);
  const truncation = truncationOf(exit.stdout);
  if (truncation !== undefined) throw new Error(`${words[0]} failed: ${truncation}`);
  if (exit.code === 0) return exit.stdout;
  const reason = (exit.stderr || exit.stdout).trim().slice(-300) || `exit code ${exit.code}`;
  throw new Error(`${words[0]} failed: ${reason}`);
}

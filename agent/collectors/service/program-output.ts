import type { Host, RunLimits } from '../host';

/** The size at which `Host.run` cuts off a program's output. */
const OUTPUT_BYTES_MAX = 65_536;

/** For lists that grow with the host, such as packages or units. */
export const LISTING_BYTES_MAX = 2_097_152;

/** Describes output that reached the size limit and may be incomplete. */
export function truncationOf(
  stdout: string,
  bytesMax: number = OUTPUT_BYTES_MAX,
): string | undefined {
  return Buffer.byteLength(stdout) < bytesMax
    ? undefined
    : `the output exceeds ${bytesMax / 1_024} KiB`;
}

/** Returns the standard output of a program, and throws unless it is complete and the exit code is 0. */
export async function programOutput(
  host: Host,
  words: readonly string[],
  { isOutputPrivate = false, ...limits }: RunLimits & { readonly isOutputPrivate?: boolean },
): Promise<string> {
  const { outputBytesMax = LISTING_BYTES_MAX } = limits;
  const exit = await host.run(words, { ...limits, outputBytesMax });
  if (exit.is === 'failed') throw new Error(`${words[0]} failed: ${exit.reason}`);
  const truncation = truncationOf(exit.stdout, outputBytesMax);
  if (truncation !== undefined) throw new Error(`${words[0]} failed: ${truncation}`);
  if (exit.code === 0) return exit.stdout;
  const output = exit.stderr || (isOutputPrivate ? '' : exit.stdout);
  const reason = output.trim().slice(-300) || `exit code ${exit.code}`;
  throw new Error(`${words[0]} failed: ${reason}`);
}

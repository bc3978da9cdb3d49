import type { Host } from '../host';

/** Maximum lines read per table. */
export const LINES_MAX = 4_000;

/**
 * Reads lines of a `/proc/net` table while `belongs` is true. The kernel lists listening sockets
 * first, so up to 100,000 others can be skipped. A missing table has no lines.
 * Reads in chunks off the main thread: the kernel scans its whole hash table even if it is empty,
 * which takes milliseconds on hosts with a lot of memory.
 */
export async function socketLines(
  host: Host,
  path: string,
  belongs: (line: string) => boolean,
): Promise<string[]> {
  const lines: string[] = [];
  if (!host.exists(path)) return lines;
  for await (const line of linesOf(host.stream(path))) {
    if (lines.length >= LINES_MAX || !belongs(line)) break;
    lines.push(line);
  }
  return lines;
}

/** Skips the header and a truncated last line. */
async function* linesOf(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  let rest = '';
  let isHeading = true;
  for await (const piece of pieces) {
    const lines = (rest + decoder.decode(piece, { stream: true })).split('\n');
    rest = lines.pop() ?? '';
    if (isHeading && lines.length > 0) {
      lines.shift();
      isHeading = false;
    }
    yield* lines;
  }
}

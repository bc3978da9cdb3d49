import type { Host } from '../host';

/**
 * Reads a `/proc/net` table in parts. The file stays open between parts, because the kernel resumes
 * at its hash bucket for free, while a seek would format every earlier line again.
 */
export class TableCursor {
  readonly #host: Host;
  readonly #path: string;
  readonly #decoder = new TextDecoder();
  #pieces: AsyncIterator<Uint8Array> | undefined;
  #rest = '';

  constructor(host: Host, path: string) {
    this.#host = host;
    this.#path = path;
  }

  /** Whether the last part ended before the table did. */
  get isMidway(): boolean {
    return this.#pieces !== undefined;
  }

  /**
   * About `count` further lines, or fewer at the table's end, after which the next call starts over.
   * A missing table has no lines.
   * @throws {HostFileError}
   */
  async next(count: number): Promise<string[]> {
    const lines: string[] = [];
    if (!this.#host.exists(this.#path)) return lines;
    const pieces = this.#pieces ?? this.#host.stream(this.#path)[Symbol.asyncIterator]();
    let rest = this.#rest;
    this.#pieces = undefined;
    this.#rest = '';
    while (lines.length < count) {
      const piece = await pieces.next();
      if (piece.done) return lines;
      lines.push(...(rest + this.#decoder.decode(piece.value)).split('\n'));
      rest = lines.pop() ?? '';
    }
    this.#pieces = pieces;
    this.#rest = rest;
    return lines;
  }

  async close(): Promise<void> {
    await this.#pieces?.return?.();
  }
}

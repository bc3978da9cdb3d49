/** Maximum stanza size. Anything longer is not a control file. */
const STANZA_BYTES_MAX = 1_048_576;
/** A chunk and the end of a usual stanza. */
const BUFFER_BYTES = 80 * 1024;

const END = Buffer.from('\n\n');
const NAME = Buffer.from('Package: ');
const LINE_END = 0x0a;

/**
 * Streams the stanzas of a Debian control file, holding one chunk and one stanza in memory.
 * Unwanted stanzas are skipped without decoding: a list has 60,000 packages, of which a few hundred
 * are installed.
 * @param isWanted filters by package name; called for stanzas that start with the name
 * @throws {Error} for a stanza over 1 MiB
 */
export async function* stanzasOf(
  pieces: AsyncIterable<Uint8Array>,
  isWanted: (name: string) => boolean = () => true,
): AsyncGenerator<string> {
  const rest = new Rest();
  for await (const piece of pieces) {
    const bytes = rest.followedBy(piece);
    let start = 0;
    for (let end = bytes.indexOf(END); end !== -1; end = bytes.indexOf(END, start)) {
      const name = nameAt(bytes, start);
      if (name === undefined || isWanted(name)) yield bytes.toString('latin1', start, end);
      start = end + END.length;
    }
    rest.keepFrom(start);
  }
  const last = rest.text();
  if (last.trim() !== '') yield last;
}

function nameAt(bytes: Buffer, start: number): string | undefined {
  const end = start + NAME.length;
  if (end > bytes.length || NAME.compare(bytes, start, end) !== 0) return undefined;
  return bytes.toString('latin1', end, bytes.indexOf(LINE_END, end)).trim();
}

/** A reusable buffer for the unconsumed bytes of earlier chunks. */
class Rest {
  #buffer = Buffer.allocUnsafeSlow(BUFFER_BYTES);
  #length = 0;

  /** @returns the remainder followed by `piece`, valid until the next call */
  followedBy(piece: Uint8Array): Buffer {
    const length = this.#length + piece.length;
    if (length > this.#buffer.length) this.#grow(length);
    this.#buffer.set(piece, this.#length);
    this.#length = length;
    return this.#buffer.subarray(0, length);
  }

  keepFrom(start: number): void {
    this.#buffer.copyWithin(0, start, this.#length);
    this.#length -= start;
    if (this.#length > STANZA_BYTES_MAX)
      throw new Error('expected a control file of short stanzas');
  }

  text(): string {
    return this.#buffer.toString('latin1', 0, this.#length);
  }

  #grow(lengthMin: number): void {
    const larger = Buffer.allocUnsafeSlow(lengthMin * 2);
    this.#buffer.copy(larger, 0, 0, this.#length);
    this.#buffer = larger;
  }
}

/** @returns the value of a single-line field, or `undefined` if it is absent */
export function fieldOf(stanza: string, name: string): string | undefined {
  const heading = `${name}: `;
  const start = stanza.startsWith(heading) ? 0 : stanza.indexOf(`\n${heading}`) + 1;
  if (start === 0 && !stanza.startsWith(heading)) return undefined;
  const end = stanza.indexOf('\n', start);
  return stanza.slice(start + heading.length, end === -1 ? undefined : end).trim();
}

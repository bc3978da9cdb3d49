import { HEAD_BYTES, TAG_BYTES } from './frame';
import type { Challenge, DecryptedRequest, FrameCipher } from './frame-cipher';
import { RecordReader } from './record-reader';
import { decodeBody, type StreamBody } from './stream-body';
import type { DropCause } from './transport-counters';

export interface ReadRequest {
  readonly opened: DecryptedRequest;
  readonly body: StreamBody;
  /** The bytes after the request. */
  readonly rest: Buffer;
}

type Read = ReadRequest | Challenge | DropCause;

/** Reads a stream's request. A sender without a key is detected from the first bytes. */
export class RequestReader {
  readonly #sealing: FrameCipher;
  #reader: RecordReader;
  #isLikely = false;
  /** The request whose sender was challenged. */
  #doubted: DecryptedRequest | undefined;

  constructor(sealing: FrameCipher, sizeBytesMax: number) {
    this.#sealing = sealing;
    this.#reader = new RecordReader(sizeBytesMax);
  }

  /** The header names a known key. The rest is not yet authenticated. */
  get isLikely(): boolean {
    return this.#isLikely;
  }

  /**
   * @returns `undefined` until the request is complete, then the request or a drop cause. For a
   *   request that is not fresh, it first returns a challenge to send and continues reading.
   */
  push(chunk: Buffer): Read | undefined {
    this.#reader.push(chunk);
    if (this.#reader.isTooLarge) return 'too-large';
    const cause = this.#validateHeader();
    if (cause !== undefined) return cause;
    const done = this.#reader.done();
    if (done === undefined) return undefined;
    if (this.#doubted === undefined) return this.#open(done.record, done.rest);
    const isMet = this.#doubted.challenge?.isMetBy(done.record);
    return isMet ? decoded(this.#doubted, done.rest) : 'forged';
  }

  #validateHeader(): DropCause | undefined {
    if (this.#isLikely || this.#reader.haveBytes < HEAD_BYTES + TAG_BYTES) return undefined;
    const cause = this.#sealing.validateRequest(this.#reader.start());
    this.#isLikely = cause === undefined;
    return cause;
  }

  #open(record: Buffer, rest: Buffer): Read {
    const opened = this.#sealing.decryptRequest(record);
    if (typeof opened === 'string') return opened;
    if (opened.challenge === undefined) return decoded(opened, rest);
    // Data sent before the challenge cannot be a response to it.
    if (rest.length > 0) return opened.challenge.cause;
    this.#doubted = opened;
    this.#reader = new RecordReader(HEAD_BYTES + TAG_BYTES);
    return opened.challenge;
  }
}

function decoded(opened: DecryptedRequest, rest: Buffer): ReadRequest | DropCause {
  const body = decodeBody(opened.plaintext);
  return body === undefined ? 'malformed' : { opened, body, rest };
}

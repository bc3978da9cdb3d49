import type { DropCause } from './transport-counters';

/** Who said something, proven by the key of a zone; both empty where nothing is sealed. */
export interface Origin {
  /** The first 8 bytes of the member's id, hexadecimal. */
  readonly seal: string;
  /** Whose key it was. */
  readonly zone: string;
}

export interface Decrypted extends Origin {
  readonly plaintext: Buffer;
}

/** A question that arrived over a stream. */
export interface DecryptedRequest extends Decrypted {
  /** Of the run of its sender; 0 where nothing is sealed. */
  readonly epochMs: number;
  /** Only of one that is not fresh, which counts when its sender has met this. */
  readonly challenge?: Challenge;
  /** Ties the answer to this very question. @returns nothing when its key was retired meanwhile */
  answer(plaintext: Uint8Array): Buffer | undefined;
}

/**
 * A holder of the zone key can exhaust another member's counters or fake a later run, making its
 * requests look replayed. Responding to a fresh challenge proves that a request is live.
 */
export interface Challenge {
  /** What speaks against the question. */
  readonly cause: 'replayed' | 'stale';
  /** An answer that says nothing. */
  readonly frame: Buffer;
  isMetBy(reply: Buffer): boolean;
}

/** A question to be sent over a stream. */
export interface EncryptedRequest {
  readonly frame: Buffer;
  /** Opens the answer to this very question. */
  open(answer: Buffer): Decrypted | DropCause;
  /** @param challenge an answer to it that was opened, and says nothing */
  meet(challenge: Buffer): Buffer;
}

/** Makes frames of what is said, and finds out of frames what was said and by whom. */
export interface FrameCipher {
  /** Bytes of a datagram beside what is said in it. */
  readonly overheadBytes: number;
  /** @returns nothing where there is no key for that zone */
  sealDatagram(plaintext: Uint8Array, zone: string): Buffer | undefined;
  /** @param isFlooded decrypt only frames of known runs, because others cost twice as much */
  openDatagram(frame: Buffer, isFlooded?: boolean): Decrypted | DropCause;
  sealQuestion(plaintext: Uint8Array, zone: string): EncryptedRequest | undefined;
  /** Validates a request's header before waiting for its body. */
  validateRequest(start: Buffer): DropCause | undefined;
  openQuestion(frame: Buffer): DecryptedRequest | DropCause;
}

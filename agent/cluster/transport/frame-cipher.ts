import type { DropCause } from './transport-counters';

/** A sender authenticated by a zone key. Both fields are empty without encryption. */
export interface Origin {
  /** The first 8 bytes of the member's id, hexadecimal. */
  readonly seal: string;
  /** The zone of the key. */
  readonly zone: string;
}

export interface Decrypted extends Origin {
  readonly plaintext: Buffer;
}

/** A request received over a stream. */
export interface DecryptedRequest extends Decrypted {
  /** The sender's boot epoch; 0 without encryption. */
  readonly epochMs: number;
  /** Set if the request is not fresh. It is accepted once the sender passes this challenge. */
  readonly challenge?: Challenge;
  /**
   * Binds the response to this request.
   * @returns undefined if its key has since been retired
   */
  answer(plaintext: Uint8Array): Buffer | undefined;
}

/**
 * A holder of the zone key can exhaust another member's counters or fake a later run, making its
 * requests look replayed. Responding to a fresh challenge proves that a request is live.
 */
export interface Challenge {
  /** Why the request is challenged. */
  readonly cause: 'replayed' | 'stale';
  /** An empty response. */
  readonly frame: Buffer;
  isMetBy(reply: Buffer): boolean;
}

/** A request to send over a stream. */
export interface EncryptedRequest {
  readonly frame: Buffer;
  /** Decrypts the response to this request. */
  open(answer: Buffer): Decrypted | DropCause;
  /** @param challenge an authenticated, empty response to this request */
  meet(challenge: Buffer): Buffer;
}

/** Encrypts messages into frames, and recovers the message and sender from a frame. */
export interface FrameCipher {
  /** Bytes added to a datagram's payload. */
  readonly overheadBytes: number;
  /** @returns undefined without a key for that zone */
  sealDatagram(plaintext: Uint8Array, zone: string): Buffer | undefined;
  /** @param isFlooded decrypt only frames of known runs, because others cost twice as much */
  openDatagram(frame: Buffer, isFlooded?: boolean): Decrypted | DropCause;
  encryptRequest(plaintext: Uint8Array, zone: string): EncryptedRequest | undefined;
  /** Validates a request's header before waiting for its body. */
  validateRequest(start: Buffer): DropCause | undefined;
  decryptRequest(frame: Buffer): DecryptedRequest | DropCause;
}

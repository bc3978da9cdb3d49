import { createCipheriv, createDecipheriv, createHmac } from 'node:crypto';
import type { ZoneKey } from './zone-key';

/** Datagrams and streams have separate keys and counters. */
export type Purpose = 'datagram' | 'stream';

/** The authenticated plaintext header. */
export interface FrameHead {
  readonly keyId: number;
  /** The first 8 bytes of the sender's id, hexadecimal. */
  readonly seal: string;
  readonly epochMs: number;
  /** Unique per sender, run and purpose. */
  readonly counter: number;
}

/** `'OB' | version 1 | keyId 4 | sender 8 | bootEpoch 6 | counter 8` */
export const HEAD_BYTES = 29;
export const TAG_BYTES = 16;
/** `'OB' | version 1 | 0 4`: the header of unencrypted frames on loopback. */
export const OPEN_HEAD_BYTES = 7;

const MAGIC = 0x4f42;
const VERSION = 1;
const ALGORITHM = 'aes-256-gcm';

/** Why a frame is invalid. Each reason has a counter. */
export type FrameError = 'short' | 'foreign' | 'version';

export function headBytes(head: FrameHead): Buffer {
  return writeHead(Buffer.allocUnsafe(HEAD_BYTES), head);
}

function writeHead(bytes: Buffer, { keyId, seal, epochMs, counter }: FrameHead): Buffer {
  writeStart(bytes, keyId);
  bytes.write(seal, 7, 'hex');
  bytes.writeUIntBE(epochMs, 15, 6);
  bytes.writeUInt32BE(Math.floor(counter / 2 ** 32), 21);
  bytes.writeUInt32BE(counter % 2 ** 32, 25);
  return bytes;
}

/** Reads only the header. */
export function readHead(bytes: Buffer): FrameHead | FrameError {
  const fault = startFault(bytes);
  if (fault !== undefined) return fault;
  if (bytes.length < HEAD_BYTES + TAG_BYTES) return 'short';
  return {
    keyId: bytes.readUInt32BE(3),
    seal: bytes.toString('hex', 7, 15),
    epochMs: bytes.readUIntBE(15, 6),
    counter: bytes.readUInt32BE(21) * 2 ** 32 + bytes.readUInt32BE(25),
  };
}

export function openFrame(plaintext: Uint8Array): Buffer {
  const bytes = Buffer.allocUnsafe(OPEN_HEAD_BYTES + plaintext.length);
  writeStart(bytes, 0);
  bytes.set(plaintext, OPEN_HEAD_BYTES);
  return bytes;
}

/** @returns the unencrypted payload or the error; `sealed` for an encrypted frame */
export function readOpenFrame(bytes: Buffer): Buffer | FrameError | 'sealed' {
  const fault = startFault(bytes);
  if (fault !== undefined) return fault;
  return bytes.readUInt32BE(3) === 0 ? bytes.subarray(OPEN_HEAD_BYTES) : 'sealed';
}

/**
 * Derives a key per sender, run and purpose, so that counters can serve as nonces. Implements one
 * block of HKDF-Expand (RFC 5869 §2.3) directly, because Node's takes five times as long.
 * @param context additional input; for a response, the request's header
 */
export function deriveKey(
  zoneKey: ZoneKey,
  purpose: Purpose | 'answer',
  head: FrameHead,
  context: Uint8Array = EMPTY,
): Buffer {
  return createHmac('sha256', zoneKey.root)
    .update(`opsbro gossip ${purpose} v1|${zoneKey.zone}|`)
    .update(headBytes({ ...head, counter: 0 }))
    .update(context)
    .update(FIRST_BLOCK)
    .digest();
}

/** @returns the whole frame */
export function encryptFrame(key: Uint8Array, head: FrameHead, plaintext: Uint8Array): Buffer {
  const frame = Buffer.allocUnsafe(HEAD_BYTES + plaintext.length + TAG_BYTES);
  writeHead(frame, head);
  const cipher = createCipheriv(ALGORITHM, key, nonceOf(frame));
  cipher.setAAD(frame.subarray(0, HEAD_BYTES));
  frame.set(cipher.update(plaintext), HEAD_BYTES);
  cipher.final();
  frame.set(cipher.getAuthTag(), HEAD_BYTES + plaintext.length);
  return frame;
}

/** @returns the plaintext; `undefined` if authentication fails */
export function decryptFrame(key: Uint8Array, frame: Buffer): Buffer | undefined {
  const tagAt = frame.length - TAG_BYTES;
  const decipher = createDecipheriv(ALGORITHM, key, nonceOf(frame), SHORT_TAGS_REFUSED);
  decipher.setAAD(frame.subarray(0, HEAD_BYTES));
  decipher.setAuthTag(frame.subarray(tagAt));
  const plaintext = decipher.update(frame.subarray(HEAD_BYTES, tagAt));
  // Node reports a forgery only by throwing, and the stack trace would double the cost.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    decipher.final();
    return plaintext;
  } catch {
    // Do not reveal which byte is wrong.
    return undefined;
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

const SHORT_TAGS_REFUSED = { authTagLength: TAG_BYTES };
const EMPTY = new Uint8Array();
const FIRST_BLOCK = Uint8Array.of(1);

function writeStart(bytes: Buffer, keyId: number): void {
  bytes.writeUInt16BE(MAGIC, 0);
  bytes.writeUInt8(VERSION, 2);
  bytes.writeUInt32BE(keyId, 3);
}

function startFault(bytes: Buffer): FrameError | undefined {
  if (bytes.length < OPEN_HEAD_BYTES) return 'short';
  if (bytes.readUInt16BE(0) !== MAGIC) return 'foreign';
  return bytes.readUInt8(2) === VERSION ? undefined : 'version';
}

/** Four zero bytes and the counter: 96 bits, unique per key. Valid until the next call. */
function nonceOf(frame: Buffer): Buffer {
  frame.copy(NONCE, 4, 21, HEAD_BYTES);
  return NONCE;
}

const NONCE = Buffer.alloc(12);

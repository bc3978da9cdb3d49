import { createHmac, createSecretKey, type KeyObject, randomBytes } from 'node:crypto';
import { AppError } from '@/common/base/errors';
import { zoneKeyId } from '@/common/node/zone-key-id';

const KEY_BYTES = 32;

/** A zone's shared secret: 32 random bytes. */
export interface ZoneKey {
  readonly zone: string;
  readonly bytes: Uint8Array;
  /** Identifies the key of a frame without revealing it. */
  readonly id: number;
  /** The root of the sender keys: HKDF-Extract of `bytes` (RFC 5869 §2.2). */
  readonly root: KeyObject;
}

export function zoneKeyOf(zone: string, bytes: Uint8Array): ZoneKey {
  const root = createHmac('sha256', Buffer.alloc(KEY_BYTES)).update(bytes).digest();
  return { zone, bytes, id: zoneKeyId(bytes), root: createSecretKey(root) };
}

/** Generates a key in text form: 44 base64 characters. */
export function makeZoneKeyText(): string {
  return randomBytes(KEY_BYTES).toString('base64');
}

/**
 * @param place the text's location, for the error message
 * @throws {AppError} INVALID for a malformed key
 */
export function parseZoneKeyText(text: string, place: string): Uint8Array {
  const trimmed = text.trim();
  const bytes = new Uint8Array(Buffer.from(trimmed, 'base64'));
  if (/^[A-Za-z0-9+/]+={0,2}$/.test(trimmed)) {
    if (bytes.length === KEY_BYTES) return bytes;
    if (bytes.length === KEY_BYTES / 2) throw ofOriginal(place);
  }
  throw new AppError(
    'INVALID',
    `${place} contains no valid zone key: expected 32 bytes in base64 (44 characters); generate one with "opsbro keygen".`,
  );
}

function ofOriginal(place: string): AppError {
  return new AppError(
    'INVALID',
    `${place} contains an insecure 16-byte key from the original OpsBro. Create a 32-byte key with "opsbro keygen" and install it on every agent in the zone.`,
  );
}

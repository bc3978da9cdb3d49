import {
  createHash,
  createPrivateKey,
  createPublicKey,
  type KeyObject,
  randomBytes,
  sign as signWith,
  verify,
} from 'node:crypto';
import { BoundedCache } from '@/common/base/bounded-cache';

/** Signs without exposing the private key. */
export interface Signer {
  /** Raw Ed25519, 32 bytes (RFC 8032). */
  readonly publicKey: Uint8Array<ArrayBuffer>;
  /** @returns 64 bytes */
  sign(bytes: Uint8Array): Uint8Array<ArrayBuffer>;
}

export function signerOf(privateKey: KeyObject): Signer {
  // A JSON Web Key holds the raw key in `x` (RFC 8037 §2).
  const { x } = createPublicKey(privateKey).export({ format: 'jwk' });
  if (x === undefined) throw new Error('an Ed25519 key without x');
  return {
    publicKey: new Uint8Array(Buffer.from(x, 'base64url')),
    sign: (bytes) => new Uint8Array(signWith(null, bytes, privateKey)),
  };
}

/** DER of PrivateKeyInfo for Ed25519 before the 32 bytes of the seed, RFC 8410 §7. */
const PKCS8_HEAD = Buffer.from('302e020100300506032b657004220420', 'hex');

/** @param seed 32 bytes */
export function signerOfSeed(seed: Uint8Array): Signer {
  return signerOf(privateKeyOf(seed));
}

/**
 * Any 32 random bytes are a valid key (RFC 8032 §5.1.5). Avoids `generateKeyPairSync`: Node 20
 * deadlocks if its job is garbage-collected while the key is being exported as a JWK.
 */
export function newPrivateKey(): KeyObject {
  return privateKeyOf(randomBytes(32));
}

function privateKeyOf(seed: Uint8Array): KeyObject {
  const key = Buffer.concat([PKCS8_HEAD, seed]);
  return createPrivateKey({ key, format: 'der', type: 'pkcs8' });
}

/** @param publicKey raw, 32 bytes */
export function isSignedBy(
  publicKey: Uint8Array,
  bytes: Uint8Array,
  signature: Uint8Array,
): boolean {
  if (publicKey.length !== 32 || signature.length !== 64) return false;
  return verify(null, bytes, readPublicKey(publicKey), signature);
}

/** Cached, since the same few keys sign repeatedly. */
const readKeys = new BoundedCache<string, KeyObject>(256);

/** Imports as a JWK, since OpenSSL parses DER ten times slower. */
function readPublicKey(publicKey: Uint8Array): KeyObject {
  const x = Buffer.from(publicKey).toString('base64url');
  const key = { kty: 'OKP', crv: 'Ed25519', x };
  return readKeys.get(x) ?? readKeys.put(x, createPublicKey({ key, format: 'jwk' }));
}

/** Server key fingerprint: the first 16 bytes of its SHA-256 in base64url (22 characters). */
export function fingerprintOf(publicKey: Uint8Array): string {
  return createHash('sha256').update(publicKey).digest().subarray(0, 16).toString('base64url');
}

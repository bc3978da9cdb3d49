import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';

const FORM = /^opsk_([0-9a-f]{16})_([A-Za-z0-9_-]{43})$/;

/** The parts of `opsk_<id>_<secret>`: the ID for lookup and the secret for verification. */
export interface TokenParts {
  readonly id: string;
  readonly secret: string;
}

export function newTokenParts(): TokenParts {
  return { id: randomBytes(8).toString('hex'), secret: randomBytes(32).toString('base64url') };
}

export function formatToken({ id, secret }: TokenParts): string {
  return `opsk_${id}_${secret}`;
}

/** @returns undefined for a malformed token */
export function parseToken(text: string): TokenParts | undefined {
  const [, id, secret] = FORM.exec(text) ?? [];
  return id === undefined || secret === undefined ? undefined : { id, secret };
}

/** A secret of 256 random bits needs no salt and no slow hash. */
export function secretHash(secret: string): Uint8Array<ArrayBuffer> {
  return new Uint8Array(createHash('sha256').update(secret).digest());
}

export function isSecret(secret: string, hash: Uint8Array): boolean {
  const found = secretHash(secret);
  return found.length === hash.length && timingSafeEqual(found, hash);
}

/** The token of an `Authorization: Bearer` header; undefined without one. */
export function bearerOf(header: string | null | undefined): string | undefined {
  return /^Bearer +(\S{1,256}) *$/i.exec(header ?? '')?.[1];
}

/** Supports Basic authentication: the password is the token, and the user name is ignored. */
export function asBearer(header: string | null): string | null {
  const [, encoded] = /^Basic +([A-Za-z0-9+/]{1,1024}={0,2}) *$/i.exec(header ?? '') ?? [];
  if (encoded === undefined) return header;
  const pair = Buffer.from(encoded, 'base64').toString('utf8');
  return `Bearer ${pair.slice(pair.indexOf(':') + 1)}`;
}

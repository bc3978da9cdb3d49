import { deflateRawSync, inflateRawSync } from 'node:zlib';

/** What a stream is opened for. */
const PURPOSES = ['question', 'tunnel', 'letter'] as const;
export type StreamPurpose = (typeof PURPOSES)[number];

export interface StreamBody {
  readonly purpose: StreamPurpose;
  readonly bytes: Uint8Array;
}

const IS_DEFLATED = 0x80;
/** Smaller bodies are not worth compressing. */
const DEFLATED_FROM_BYTES = 512;
/** Limits the decompressed size, against decompression bombs. */
export const INFLATED_BYTES_MAX = 8 * 1024 * 1024;

/** A body's plaintext: a type byte, then the payload, compressed if that makes it smaller. */
export function encodeBody({ purpose, bytes }: StreamBody): Buffer {
  const word = PURPOSES.indexOf(purpose);
  const deflated = bytes.length < DEFLATED_FROM_BYTES ? bytes : deflateRawSync(bytes);
  const isShorter = deflated.length < bytes.length;
  return Buffer.concat([
    Uint8Array.of(isShorter ? word | IS_DEFLATED : word),
    isShorter ? deflated : bytes,
  ]);
}

/** @returns `undefined` for a malformed or oversized body */
export function decodeBody(body: Buffer): StreamBody | undefined {
  const [first = 0xff] = body;
  const purpose = PURPOSES[first & ~IS_DEFLATED];
  if (purpose === undefined) return undefined;
  const rest = body.subarray(1);
  const bytes = (first & IS_DEFLATED) === 0 ? rest : inflated(rest);
  return bytes === undefined ? undefined : { purpose, bytes };
}

function inflated(bytes: Buffer): Buffer | undefined {
  try {
    return inflateRawSync(bytes, { maxOutputLength: INFLATED_BYTES_MAX });
  } catch {
    // Corrupt data or a decompression bomb; zlib stopped at the limit.
    return undefined;
  }
}

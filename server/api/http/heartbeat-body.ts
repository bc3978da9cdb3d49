import type { IncomingMessage } from 'node:http';
import type { Transform } from 'node:stream';
import { createBrotliDecompress, createUnzip } from 'node:zlib';
import { decodeText } from '@/common/base/decode-text';
import type { HeartbeatBody } from '@/server/monitors/heartbeat-fields';

export const BODY_BYTES_MAX = 131_072;
/** Some clients put the character set in Content-Encoding. */
const UNENCODED = /^(?:identity|none|utf-?8|(?:us-)?ascii|iso-8859-1)?$/;

/**
 * Jobs send their whole output, so a large body is accepted, and its rest is discarded.
 * @returns undefined if it cannot be decompressed
 */
export async function readHeartbeatBody(
  request: IncomingMessage,
): Promise<HeartbeatBody | undefined> {
  const parts: Buffer[] = [];
  let sizeBytes = 0;
  for await (const part of request as AsyncIterable<Buffer>) {
    // Compression can enlarge a body slightly.
    if (sizeBytes < 2 * BODY_BYTES_MAX) parts.push(part);
    sizeBytes += part.length;
  }
  const encoding = request.headers['content-encoding']?.toLowerCase() ?? '';
  const bytes = await decompressed(Buffer.concat(parts), encoding);
  return (
    bytes && {
      text: decodeText(bytes.subarray(0, BODY_BYTES_MAX), ['utf-8']),
      isTruncated: bytes.length > BODY_BYTES_MAX,
    }
  );
}

async function decompressed(bytes: Buffer, encoding: string): Promise<Buffer | undefined> {
  if (bytes.length === 0) return bytes;
  if (encoding === 'br') return await outputStart(createBrotliDecompress().end(bytes));
  if (UNENCODED.test(encoding) && !isGzip(bytes)) return bytes;
  const isKnown = UNENCODED.test(encoding) || /^(?:(?:x-)?gzip|deflate)$/.test(encoding);
  return isKnown ? await outputStart(createUnzip().end(bytes)) : undefined;
}

function isGzip(bytes: Buffer): boolean {
  return bytes[0] === 0x1f && bytes[1] === 0x8b;
}

async function outputStart(decoder: Transform): Promise<Buffer | undefined> {
  let output = Buffer.alloc(0);
  try {
    for await (const part of decoder) {
      output = Buffer.concat([output, part]);
      if (output.length > BODY_BYTES_MAX) break;
    }
    return output;
  } catch {
    return undefined;
  }
}

import { addAbortSignal, pipeline, type Transform } from 'node:stream';
import { ServiceError } from '../network/service-error';

const ENCODINGS_MAX = 5;
const COMPRESSIONS = ['gzip', 'x-gzip', 'deflate', 'br'];

/** Decompresses on demand, so that the reader's size limit applies. Other encodings pass through. */
export function decompress(
  body: AsyncIterable<Buffer>,
  contentEncoding: string,
  signal: AbortSignal,
): AsyncIterable<Buffer> {
  const encodings = contentEncoding
    .toLowerCase()
    .split(/[\s,]+/)
    .filter((name) => COMPRESSIONS.includes(name));
  if (encodings.length > ENCODINGS_MAX)
    throw new ServiceError(
      'broken',
      `the response has more than ${ENCODINGS_MAX} content encodings`,
    );
  return encodings.reduceRight((source, encoding) => decode(source, encoding, signal), body);
}

async function* decode(
  source: AsyncIterable<Buffer>,
  encoding: string,
  signal: AbortSignal,
): AsyncIterable<Buffer> {
  const chunks = source[Symbol.asyncIterator]();
  const first = await chunks.next();
  if (first.done) return;
  const decoder = addAbortSignal(signal, await createDecoder(encoding, first.value));
  decoder.write(first.value);
  try {
    // Errors surface through the decoder's iterator.
    yield* pipeline({ [Symbol.asyncIterator]: () => chunks }, decoder, () => undefined);
  } catch (cause) {
    if (!/^(?:Z_|ERR__)/.test(Object(cause).code)) throw cause;
    throw new ServiceError('broken', `cannot decode the response as ${encoding}`, { cause });
  }
}

async function createDecoder(encoding: string, [firstByte = 0]: Buffer): Promise<Transform> {
  const zlib = await import('node:zlib');
  if (encoding === 'br') return zlib.createBrotliDecompress();
  if (encoding !== 'deflate') return zlib.createGunzip();
  // Some servers omit the zlib header, whose low four bits are 8 (RFC 1950).
  return (firstByte & 0x0f) === 8 ? zlib.createInflate() : zlib.createInflateRaw();
}

import type { IncomingMessage } from 'node:http';
import { decompress } from './content-encoding';
import type { ProbeRun } from './run-probes';

export const BODY_BYTES_MAX = 1_048_576;

const STREAM_TYPE =
  /^(?:text\/event-stream|multipart\/x-mixed-replace|audio\/|video\/|application\/(?:x-ndjson|ogg))/i;

interface BodyNeeds {
  readonly contains?: string | undefined;
  readonly json: readonly unknown[];
}

/**
 * Reads the decompressed body up to the size limit, and a stream only as far as needed.
 * @throws if the body is truncated or corrupt, or stalls until the timeout
 */
export async function readBody(
  response: IncomingMessage,
  { contains = '', json }: BodyNeeds,
  { nowMs, signal }: ProbeRun,
): Promise<Buffer> {
  const {
    'content-length': length = Infinity,
    'content-type': type = '',
    'content-encoding': encoding = '',
  } = response.headers;
  const mayBeEndless = Number(length) > BODY_BYTES_MAX && json.length === 0;
  const isStream = mayBeEndless && STREAM_TYPE.test(type);
  const chunks: Buffer[] = [];
  const startMs = nowMs();
  let lastChunkMs = startMs;
  if (isStream && contains === '') return Buffer.alloc(0);
  try {
    const body = decompress(response, encoding, signal);
    for await (const chunk of limited(body, isStream ? contains : '')) {
      chunks.push(chunk);
      lastChunkMs = nowMs();
    }
    // A timeout also ends a body that has no declared length.
    signal.throwIfAborted();
  } catch (error) {
    // A body of any type counts as a stream if data still arrived in the second half of the wait.
    const isFlowing = chunks.length > 1 && lastChunkMs > (startMs + nowMs()) / 2;
    if (!(signal.aborted && mayBeEndless && isFlowing)) throw error;
  }
  return Buffer.concat(chunks);
}

/** Ends at the size limit, or after `endText` unless that is empty. */
async function* limited(body: AsyncIterable<Buffer>, endText: string): AsyncIterable<Buffer> {
  let sizeBytes = 0;
  let tail = Buffer.alloc(0);
  for await (const chunk of body) {
    yield chunk;
    sizeBytes += chunk.length;
    if (sizeBytes >= BODY_BYTES_MAX) return;
    if (endText === '') continue;
    tail = Buffer.concat([tail.subarray(-Buffer.byteLength(endText)), chunk]);
    if (tail.includes(endText)) return;
  }
}

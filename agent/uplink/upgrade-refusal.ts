import type { IncomingMessage } from 'node:http';
import { AppError } from '@/common/base/errors';

/** The read limit for an unexpected, unauthenticated response. */
const BYTES_MAX = 1_024;
const LENGTH_MAX = 200;

/** The error that a server or proxy returned instead of a WebSocket upgrade. */
export async function upgradeRefusal(response: IncomingMessage): Promise<AppError> {
  const { statusCode = 0 } = response;
  const why = plainText(response) ? firstLine(await beginningOf(response)) : '';
  return new AppError(
    'UNREACHABLE',
    `The server or its proxy refused the connection with ${statusCode}${why === '' ? '.' : `: ${why}`}`,
  );
}

function plainText({ headers }: IncomingMessage): boolean {
  return headers['content-type']?.startsWith('text/plain') ?? false;
}

async function beginningOf(response: IncomingMessage): Promise<string> {
  const parts: Buffer[] = [];
  let sizeBytes = 0;
  try {
    for await (const part of response as AsyncIterable<Buffer>) {
      parts.push(part);
      sizeBytes += part.length;
      if (sizeBytes >= BYTES_MAX) break;
    }
  } catch {
    // The partial body is sufficient.
  }
  return Buffer.concat(parts).toString('utf8').slice(0, BYTES_MAX);
}

/** Sanitises control characters that could affect a terminal or forge a log line. */
function firstLine(text: string): string {
  const [line = ''] = text.split('\n', 1);
  return line.replace(/\p{C}/gu, ' ').trim().slice(0, LENGTH_MAX);
}

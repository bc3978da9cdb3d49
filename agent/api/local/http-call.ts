import type { IncomingMessage, ServerResponse } from 'node:http';
import { RawResponse } from '@/agent/platform/raw-response';
import { AppError, type ErrorCode, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';

export interface LocalCall {
  readonly method: string;
  readonly pathname: string;
  readonly query: URLSearchParams;
  readonly body: string;
}

export const CALL_LIMITS = {
  requestTimeout: 10_000,
  headersTimeout: 5_000,
  keepAliveTimeout: 1_000,
  maxHeaderSize: 8_192,
} as const;

const STATUS: Record<ErrorCode, number> = {
  NOT_FOUND: 404,
  CONFLICT: 409,
  FORBIDDEN: 403,
  UNAUTHENTICATED: 401,
  INVALID: 400,
  UNREACHABLE: 502,
  BUSY: 503,
  TOO_MANY: 429,
};

/** @throws {AppError} INVALID for a body that is too large */
export async function readCall(request: IncomingMessage): Promise<LocalCall> {
  const body = await readBody(request);
  const [pathname = '', query = ''] = (request.url ?? '').split('?');
  return { method: request.method ?? 'GET', pathname, query: new URLSearchParams(query), body };
}

/** Always drains the body, up to the limit, even if the route ignores it. */
async function readBody(request: IncomingMessage): Promise<string> {
  const pieces: Buffer[] = [];
  let sizeBytes = 0;
  for await (const piece of request as AsyncIterable<Buffer>) {
    sizeBytes += piece.length;
    if (sizeBytes > BODY_BYTES_MAX) {
      throw new AppError('INVALID', `The body is larger than ${BODY_BYTES_MAX} bytes.`);
    }
    pieces.push(piece);
  }
  return Buffer.concat(pieces).toString('utf8');
}

export function reply(response: ServerResponse, status: number, body: unknown): void {
  if (body instanceof RawResponse) {
    response.writeHead(body.status, { 'content-type': body.type, connection: 'close' });
    response.end(body.text);
    return;
  }
  response.writeHead(status, { 'content-type': 'application/json', connection: 'close' });
  response.end(`${JSON.stringify(body)}\n`);
}

export function refuse(response: ServerResponse, error: unknown, log: Log): void {
  if (AppError.is(error)) {
    reply(response, STATUS[error.code], { error: { code: error.code, message: error.message } });
    return;
  }
  log.error('API call failed', { reason: messageOf(error) });
  reply(response, 500, {
    error: { code: 'INTERNAL', message: 'Internal agent error. See the agent log.' },
  });
}

/** An error response. */
export interface LocalError {
  readonly error: { readonly code: string; readonly message: string };
}

/** Maximum request body size. */
const BODY_BYTES_MAX = 65_536;

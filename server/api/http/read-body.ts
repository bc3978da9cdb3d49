import type { IncomingMessage } from 'node:http';
import { AppError } from '@/common/base/errors';

const MIB = 1024 * 1024;

/** @throws {AppError} INVALID if the body is too large */
export async function readBody(request: IncomingMessage, mibMax = 1): Promise<string> {
  return (await readBytes(request, mibMax)).toString('utf8');
}

/** @throws {AppError} INVALID if the body is too large */
export async function readBytes(request: IncomingMessage, mibMax: number): Promise<Buffer> {
  const parts: Buffer[] = [];
  let bytes = 0;
  for await (const part of request as AsyncIterable<Buffer>) {
    bytes += part.length;
    if (bytes > mibMax * MIB) throw new AppError('INVALID', `Expected at most ${mibMax} MiB.`);
    parts.push(part);
  }
  return Buffer.concat(parts);
}

import { existsSync, readdirSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { extname, join } from 'node:path';
import { type Handler, pathOf } from './http-server';

const PATH = '/_next/static/chunks/';
const ENDING = '.br';
const YEAR_S = 31_536_000;

const TYPES: Readonly<Record<string, string>> = {
  '.js': 'application/javascript; charset=UTF-8',
  '.css': 'text/css; charset=UTF-8',
};

/**
 * Serves precompressed scripts and styles to browsers that accept Brotli, which they do over TLS
 * and on localhost. Other requests go to `pages`. So do those for a file that has no compressed copy
 * yet, because a first start creates the copies while the server runs.
 * @param directory the directory that contains `.next/`
 */
export function sendCompressed(directory: string, pages: Handler): Handler {
  const folder = join(directory, '.next/static/chunks');
  const found = existsSync(folder) ? readdirSync(folder) : [];
  const names = new Set(found.filter((name) => extname(name) in TYPES));
  return async (request, response) => {
    const path = pathOf(request);
    const name = path.startsWith(PATH) ? path.slice(PATH.length) : '';
    if (!names.has(name) || !takesBrotli(request)) return pages(request, response);
    const body = await readFile(join(folder, name + ENDING)).catch(() => undefined);
    if (body === undefined) return pages(request, response);
    response.writeHead(200, {
      'content-type': TYPES[extname(name)],
      'content-encoding': 'br',
      'content-length': body.length,
      // The file name contains a content hash.
      'cache-control': `public, max-age=${YEAR_S}, immutable`,
      vary: 'Accept-Encoding',
      // A script runs under its page's policy, which is long and would be repeated for each file.
      'content-security-policy': "default-src 'none'",
    });
    response.end(request.method === 'HEAD' ? undefined : body);
  };
}

function takesBrotli({ headers }: IncomingMessage): boolean {
  const wanted = String(headers['accept-encoding'] ?? '').split(',');
  return wanted.some((one) => /^\s*br\s*(;\s*q=(0\.\d*[1-9]\d*|1(\.0*)?)\s*)?$/.test(one));
}

import type { IncomingMessage } from 'node:http';
import { AppError } from '@/common/base/errors';
import { asBearer } from '@/server/access/tokens/token-format';
import type { Actor } from '@/server/platform/actor';
import { CLIENT_ADDRESS_HEADER } from '@/server/platform/client-address';
import { authorise } from '@/server/platform/policy';
import type { Services } from '../services';
import { readBody } from './read-body';
import { headersOf } from './request-headers';

/**
 * Authorises a metrics token, given as Bearer or as the Basic password.
 * @throws {AppError} otherwise
 */
export async function authoriseMetricRequest(
  path: 'metrics.query' | 'metrics.write',
  { doorkeeper, clock }: Services,
  request: IncomingMessage,
): Promise<Actor> {
  const headers = headersOf(request);
  const address = headers.get(CLIENT_ADDRESS_HEADER) ?? '';
  const isQuery = path === 'metrics.query';
  const recognise = isQuery ? doorkeeper.byRecentToken : doorkeeper.byToken;
  const { actor } = await recognise(asBearer(headers.get('authorization')), address);
  return isQuery
    ? authorise({ role: 'viewer' }, actor, { path, type: 'query' }, clock.wallMs())
    : authorise({ role: 'operator' }, actor, { path, type: 'mutation' }, clock.wallMs());
}

/**
 * The query string and form parameters.
 * @throws {AppError} INVALID
 */
export async function parametersOf(request: IncomingMessage): Promise<URLSearchParams> {
  const given = new URL(request.url ?? '/', 'http://localhost').searchParams;
  if (request.method === 'GET' || request.method === 'HEAD') return given;
  const { 'content-type': type = '', 'content-length': length = '0' } = request.headers;
  const hasBody = length !== '0' || 'transfer-encoding' in request.headers;
  if (request.method === 'POST' && !hasBody) return given;
  if (request.method !== 'POST' || !type.startsWith('application/x-www-form-urlencoded')) {
    throw new AppError('INVALID', 'Expected GET, or POST of application/x-www-form-urlencoded.');
  }
  for (const [name, value] of new URLSearchParams(await readBody(request))) {
    given.append(name, value);
  }
  return given;
}

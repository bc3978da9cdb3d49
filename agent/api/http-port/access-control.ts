import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import { isIP } from 'node:net';
import { parseSocketAddress } from '@/agent/config/socket-address';
import { AppError } from '@/common/base/errors';

export interface AccessControl {
  /** Allowed host names besides IP addresses and `localhost`, in lower case. */
  readonly names: readonly string[];
  /** Undefined if the port needs no authentication. */
  readonly token: string | undefined;
}

/**
 * Another site can make its name resolve to this host (DNS rebinding), but cannot change the `Host`
 * header. `Host` is checked first, so such a page cannot trigger a token prompt.
 * @throws {AppError} FORBIDDEN for an unknown host name; UNAUTHENTICATED without the token
 */
export function admit({ names, token }: AccessControl, headers: IncomingHttpHeaders): void {
  const name = parseSocketAddress(headers.host ?? '')?.host.toLowerCase() ?? '';
  if (isIP(name) === 0 && name !== 'localhost' && !names.includes(name)) {
    throw new AppError(
      'FORBIDDEN',
      "Host name not allowed. Use the agent's address, or add the name to http.names in agent.yaml.",
    );
  }
  if (token === undefined) return;
  if (hasToken(headers.authorization ?? '', token)) return;
  throw new AppError(
    'UNAUTHENTICATED',
    'Expected the token from http.tokenFile, as a Bearer token or Basic auth password.',
  );
}

/** Compares the token of an Authorization header in constant time. */
export function hasToken(authorization: string, token: string): boolean {
  return timingSafeEqual(digestOf(tokenIn(authorization)), digestOf(token));
}

/** The Basic user name is ignored. */
function tokenIn(authorization: string): string {
  const [, scheme = '', given = ''] = /^(bearer|basic) +(\S+)$/i.exec(authorization) ?? [];
  if (scheme.toLowerCase() !== 'basic') return given;
  const pair = Buffer.from(given, 'base64').toString('utf8');
  return pair.slice(pair.indexOf(':') + 1);
}

/** Has a fixed length, so that comparison time does not reveal the token's length. */
function digestOf(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}

import { connect, type Socket } from 'node:net';
import { AppError } from '@/common/base/errors';
import { parseUrl } from '@/common/base/parse-url';

const AGENT_PATH = '/agent';
const SCHEMES: Record<string, string> = {
  'http:': 'ws:',
  'https:': 'wss:',
  'ws:': 'ws:',
  'wss:': 'wss:',
};

/**
 * The agent endpoint for a server URL such as `https://host:port`.
 * @throws {AppError} INVALID for an invalid URL, or an unencrypted one that is not on loopback
 */
export function agentSocketUrl(serverUrl: string): string {
  const url = parseUrl(serverUrl);
  const scheme = SCHEMES[url?.protocol ?? ''];
  if (url === undefined || scheme === undefined) {
    throw new AppError(
      'INVALID',
      `Invalid server address "${serverUrl}": expected http://host:port or https://host.`,
    );
  }
  if (scheme === 'ws:' && !isLoopback(url.hostname)) {
    throw new AppError(
      'INVALID',
      `The server address "${serverUrl}" is unencrypted: expected https:// or wss://; http:// and ws:// are allowed only for localhost.`,
    );
  }
  const path = url.pathname.replace(/\/$/, '') || AGENT_PATH;
  return `${scheme}//${url.host}${path}`;
}

/** @param hostname as in a URL, with or without the brackets of IPv6 */
export function isLoopback(hostname: string): boolean {
  return /^(localhost|\[?::1\]?|127(?:\.\d{1,3}){3})$/.test(hostname);
}

/**
 * Opens the underlying TCP connection.
 * @param socketUrl from `agentSocketUrl`
 */
export function connectTcp(socketUrl: string): Socket {
  const { hostname, port, protocol } = new URL(socketUrl);
  const usual = protocol === 'wss:' ? 443 : 80;
  return connect({
    host: hostname.replace(/^\[|\]$/g, ''),
    port: port === '' ? usual : Number(port),
    noDelay: true,
  });
}

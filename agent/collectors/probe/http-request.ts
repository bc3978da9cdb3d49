import { constants } from 'node:crypto';
import { once } from 'node:events';
import { type ClientRequest, type IncomingMessage, request as requestHttp } from 'node:http';
import { isIP, type Socket } from 'node:net';
import type { ConnectionOptions, TLSSocket } from 'node:tls';
import { asciiHost } from '@/common/base/ascii-host';
import { parseUrl } from '@/common/base/parse-url';
import { ServiceError, serviceError } from '../network/service-error';
import { type PeerChain, peerChain } from './certificate-expiry';
import type { ProbeRun } from './run-probes';
import { type SocketTimes, watchSocket } from './socket-times';

type HeaderMap = Readonly<Record<string, string>>;

interface HttpProxy {
  readonly url: URL;
  readonly headers: HeaderMap;
}

export interface HttpRequest {
  readonly url: string;
  readonly method: string;
  /** With lower-case names. */
  readonly headers: HeaderMap;
  readonly body: string | undefined;
  readonly proxy: HttpProxy | undefined;
  /** Whether the certificate must be trusted and match the host name. */
  readonly verify: boolean;
  readonly ca: string | undefined;
  /** Replaces the URL's host name in SNI, in verification and in the default Host header. */
  readonly servername?: string | undefined;
  /** Errors name only the origin. */
  readonly hidesPath?: boolean;
  /** Receives the certificates of each HTTPS response, including redirects. */
  readonly onChain?: (host: string, chain: PeerChain) => void;
}

export interface TimedResponse {
  readonly response: IncomingMessage;
  readonly times: SocketTimes;
  readonly firstByteMs: number;
}

/** As tolerant as curl. Connections are never reused, so lenient parsing cannot mix up responses. */
const PARSER = { insecureHTTPParser: true, maxHeaderSize: 300 * 1_024 };

/** Sends one request and waits for the response headers. */
export async function sendRequest(
  request: HttpRequest,
  { nowMs, signal }: ProbeRun,
): Promise<TimedResponse> {
  let times: SocketTimes = {};
  let sentMs = nowMs();
  try {
    const open = await connector(request, signal);
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      open()
        .on('socket', (socket) => {
          times = watchSocket(socket, nowMs);
        })
        .on('finish', () => {
          sentMs = nowMs();
        })
        .on('response', (received) => {
          const { protocol, host } = new URL(request.url);
          if (protocol === 'https:')
            request.onChain?.(host, peerChain(received.socket as TLSSocket));
          resolve(received);
        })
        .on('error', reject)
        .on('close', () => reject(new Error('connection closed without a response')))
        .end(request.body && Buffer.from(request.body));
    });
    return { response, times, firstByteMs: nowMs() - sentMs };
  } catch (cause) {
    throw serviceError(describeRequest(request), cause, signal);
  }
}

/** Omits the query string, which may contain credentials. */
export function describeRequest({ url, proxy, hidesPath }: HttpRequest): string {
  const { origin, pathname } = new URL(url);
  return `${origin}${hidesPath ? '' : pathname}${proxy === undefined ? '' : ` via ${proxy.url.host}`}`;
}

/** The URL as the site knows it, with the name in the Host header. */
export function siteUrl({ url, servername, headers }: HttpRequest): URL {
  const site = new URL(url);
  const name = headers.host ?? servername;
  if (name !== undefined) site.hostname = parseUrl(`http://${name}`)?.hostname ?? site.hostname;
  return site;
}

/** An address cannot be sent in SNI, so the name in the Host header is, and either may match. */
async function trustOf(request: HttpRequest, host: string): Promise<ConnectionOptions> {
  const { checkServerIdentity } = await import('node:tls');
  const expected = request.servername ?? host;
  const name = isIP(expected) === 0 ? expected : asciiHost(siteUrl(request).hostname);
  return {
    rejectUnauthorized: request.verify,
    // Old appliances lack secure renegotiation, which protects nothing without verification.
    ...(!request.verify && { secureOptions: constants.SSL_OP_LEGACY_SERVER_CONNECT }),
    ca: request.ca,
    servername: isIP(name) === 0 ? name.replace(/\.$/, '') : '',
    checkServerIdentity: (_, certificate) =>
      checkServerIdentity(expected, certificate) && checkServerIdentity(name, certificate),
  };
}

async function connector(request: HttpRequest, signal: AbortSignal): Promise<() => ClientRequest> {
  const { method, body, proxy } = request;
  const url = new URL(request.url);
  const headers = {
    host: siteUrl(request).host,
    'user-agent': 'opsbro',
    accept: '*/*',
    ...(body !== undefined && {
      'content-type': 'application/x-www-form-urlencoded',
      'content-length': Buffer.byteLength(body),
    }),
    ...request.headers,
  };
  const options = { ...PARSER, method, headers, signal };
  if (url.protocol === 'http:') {
    const route = proxy && {
      path: `${url.origin}${url.pathname}${url.search}`,
      headers: { ...headers, ...proxy.headers },
    };
    return () => requestHttp(proxy?.url ?? url, { ...options, ...route, agent: false });
  }
  const [https, tls] = await Promise.all([import('node:https'), import('node:tls')]);
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const trust = await trustOf(request, host);
  if (proxy === undefined) return () => https.request(url, { ...options, ...trust, agent: false });
  const socket = await openTunnel(url, proxy, signal);
  return () =>
    https.request(url, {
      ...options,
      createConnection: () => tls.connect({ ...trust, host, socket }),
    });
}

async function openTunnel(url: URL, proxy: HttpProxy, signal: AbortSignal): Promise<Socket> {
  const path = `${url.hostname}:${url.port || 443}`;
  const headers = { host: path, ...proxy.headers };
  const request = requestHttp(proxy.url, {
    ...PARSER,
    method: 'CONNECT',
    path,
    headers,
    signal,
    agent: false,
  });
  const [{ statusCode = 0 }, socket] = (await once(request.end(), 'connect')) as [
    IncomingMessage,
    Socket,
  ];
  // The TLS socket reports errors from here on.
  socket.on('error', () => undefined);
  signal.addEventListener('abort', () => socket.destroy(), { once: true });
  if (statusCode >= 200 && statusCode < 300) return socket;
  socket.destroy();
  throw new ServiceError('broken', `proxy ${proxy.url.host} returned HTTP ${statusCode}`);
}

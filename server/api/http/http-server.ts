import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import {
  DEFAULT_INSTALLATION,
  type Installation,
  settingAdvice,
} from '@/common/admin/installation';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { AUTH_PATHS } from '@/server/access/auth/auth-paths';
import {
  CLIENT_ADDRESS_HEADER,
  type ClientAddress,
  createClientAddress,
} from '@/server/platform/client-address';
import type { HostRule } from './origin';
import { sendJson, sendText } from './responses';
import { secure } from './security-headers';
import { sendWaitingPage } from './waiting-page';

export type Handler = (request: IncomingMessage, response: ServerResponse) => Promise<void> | void;

/** The handlers available once the database is open. */
export interface Handlers {
  readonly pages: Handler;
  readonly trpc: Handler;
  readonly auth: Handler;
  /** External alerts. */
  readonly alertmanager: Handler;
  /** Heartbeat monitors, also at the URLs of Uptime Kuma and Healthchecks. */
  readonly heartbeat?: Handler;
  /** The Graphite-compatible API. */
  readonly graphite: Handler;
  /** The Prometheus-compatible API. */
  readonly prometheus: Handler;
  /** Agent downloads for enrolling hosts. */
  readonly install: Handler;
  /** Prometheus text. */
  readonly metrics: Handler;
  /** Whether the server is ready, with the reason if not. */
  readonly readiness: () => { readonly ready: boolean; readonly step: string };
}

export interface HttpServerDeps {
  readonly hosts: HostRule;
  /** Resolves the client behind trusted proxies. Default: the socket's peer. */
  readonly addressOf?: ClientAddress;
  /** Enables HSTS, for a certificate that browsers trust. */
  readonly isStrict?: boolean;
  readonly development: boolean;
  readonly installation?: Installation | undefined;
  readonly log: Log;
}

const AUTH_BODY_BYTES_MAX = 4_096;
const HEARTBEAT_PATH = /^\/(?:api\/heartbeat|api\/push|ping)\//;

/** Stripped from requests: internal headers, and those used in past bypasses of Next's checks. */
const OWN_HEADERS = [
  'x-nonce',
  'content-security-policy',
  CLIENT_ADDRESS_HEADER,
  'x-middleware-subrequest',
  'x-middleware-prefetch',
  'x-middleware-rewrite',
  'x-forwarded-host',
  'next-action',
];

export interface HttpServer {
  readonly server: Server;
  /** Serves only heartbeats, for a second port. */
  readonly heartbeats: Server;
  /** Sets the startup step shown to browsers. */
  waitFor(step: string): void;
  serve(handlers: Handlers): void;
}

/** The server's single port. During startup it responds with the current step. */
export function createHttpServer(deps: HttpServerDeps): HttpServer {
  const { hosts, addressOf = createClientAddress([]), isStrict = false, development, log } = deps;
  let handlers: Handlers | undefined;
  let step = 'starting';

  const readiness = () => handlers?.readiness() ?? { ready: false, step };

  function receiveHeartbeat(
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> | void {
    request.headers[CLIENT_ADDRESS_HEADER] = addressOf(request);
    secure(request, response, { development, isStrict });
    if (!HEARTBEAT_PATH.test(pathOf(request)))
      return sendText(response, 404, 'This port serves only heartbeat URLs.\n');
    if (handlers?.heartbeat === undefined)
      return sendJson(response, 503, { error: `The server is not ready: ${step}.` });
    return handlers.heartbeat(request, response);
  }

  function answer(request: IncomingMessage, response: ServerResponse): Promise<void> | void {
    for (const name of OWN_HEADERS) delete request.headers[name];
    if (!hosts.allows(request.headers.host)) return refuseHost(request, response, deps);
    request.headers[CLIENT_ADDRESS_HEADER] = addressOf(request);
    secure(request, response, { development, isStrict });

    const path = pathOf(request);
    if (path === '/healthz') return sendText(response, 200, 'ok\n');
    if (path === '/readyz') return sendReadiness(response, readiness());
    if (handlers === undefined) return sendNotReady(request, response, step);
    if (isForeignChange(request, hosts)) return refuseForeign(response);
    return route(handlers, path, request, response);
  }

  function serverFor(handle: Handler): Server {
    const server = createServer({ connectionsCheckingInterval: 5_000 }, (request, response) => {
      Promise.resolve()
        .then(() => handle(request, response))
        .catch((error: unknown) => {
          log.error('request failed', { path: pathOf(request), reason: messageOf(error), error });
          if (response.headersSent) response.destroy();
          else sendJson(response, 500, { error: 'Internal error' });
        });
    });
    server.requestTimeout = 60_000;
    server.headersTimeout = 15_000;
    return server;
  }

  return {
    // A heartbeat's token is its credential, and a job may use the host name of its former tool.
    server: serverFor((request, response) =>
      (HEARTBEAT_PATH.test(pathOf(request)) ? receiveHeartbeat : answer)(request, response),
    ),
    heartbeats: serverFor(receiveHeartbeat),
    waitFor(next) {
      step = next;
    },
    serve(ready) {
      handlers = ready;
    },
  };
}

function route(
  handlers: Handlers,
  path: string,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> | void {
  if (!isOwnPath(path)) return refusePath(response);
  const changes = isChange(request);
  if (path.startsWith('/api/trpc/')) return handlers.trpc(request, response);
  if (path === '/api/alertmanager') return handlers.alertmanager(request, response);
  if (path.startsWith('/api/graphite/')) return handlers.graphite(request, response);
  if (path.startsWith('/api/prometheus/api/v1/')) return handlers.prometheus(request, response);
  if (path === '/api/openapi.json') return sendOpenApi(response);
  if (path.startsWith('/api/')) return routeAuth(handlers, path, request, response);
  if (changes)
    return sendJson(response, 405, { error: `Method ${request.method} is not allowed for pages.` });
  if (path === '/metrics') return handlers.metrics(request, response);
  if (isInstallPath(path)) return handlers.install(request, response);
  return handlers.pages(request, response);
}

function isChange({ method = 'GET' }: IncomingMessage): boolean {
  return method !== 'GET' && method !== 'HEAD';
}

function isForeignChange(request: IncomingMessage, hosts: HostRule): boolean {
  return isChange(request) && request.headers.origin !== undefined && !hosts.isOwnPage(request);
}

function refuseForeign(response: ServerResponse): void {
  const error = 'Cross-site request rejected. Behind a proxy, set OPSBRO_ORIGIN to the public URL.';
  sendJson(response, 403, { error });
}

function routeAuth(
  handlers: Handlers,
  path: string,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> | void {
  const method = AUTH_PATHS.get(path);
  if (method === undefined) return sendJson(response, 404, { error: `${path} not found.` });
  if (request.method !== method || !hasSmallBody(request)) {
    const error = `Expected ${method} with a body of at most ${AUTH_BODY_BYTES_MAX} bytes.`;
    return sendJson(response, 400, { error });
  }
  return handlers.auth(request, response);
}

function hasSmallBody({ method, headers, url = '' }: IncomingMessage): boolean {
  const isChunked = headers['transfer-encoding'] !== undefined;
  const length = Number(headers['content-length'] ?? (method === 'GET' ? 0 : Number.NaN));
  return !isChunked && length <= AUTH_BODY_BYTES_MAX && url.length <= AUTH_BODY_BYTES_MAX;
}

function sendReadiness(response: ServerResponse, readiness: { readonly ready: boolean }): void {
  sendJson(response, readiness.ready ? 200 : 503, readiness);
}

function sendNotReady(request: IncomingMessage, response: ServerResponse, step: string): void {
  const isPage = request.method === 'GET' && !pathOf(request).startsWith('/api/');
  if (isPage) sendWaitingPage(response, step, String(request.headers['x-nonce']));
  else sendJson(response, 503, { error: `The server is not ready: ${step}.` });
}

function refuseHost(
  request: IncomingMessage,
  response: ServerResponse,
  { installation = DEFAULT_INSTALLATION }: HttpServerDeps,
): void {
  const host = JSON.stringify(request.headers.host ?? '').slice(0, 128);
  sendText(
    response,
    421,
    `Host name ${host} is not allowed. To allow it, ${settingAdvice(installation, 'OPSBRO_NAMES=<name>')}.\n`,
  );
}

/**
 * Rejects proxy requests (`http://elsewhere/`), paths that can be parsed as a host (`//elsewhere`),
 * and invalid percent-encoding, which breaks page rendering.
 */
function isOwnPath(path: string): boolean {
  if (!path.startsWith('/') || path.startsWith('//')) return false;
  try {
    decodeURIComponent(path);
    return true;
  } catch {
    return false;
  }
}

function refusePath(response: ServerResponse): void {
  sendText(response, 400, 'Expected a path of this server, such as /nodes.\n');
}

export function pathOf(request: IncomingMessage): string {
  return (request.url ?? '/').split('?', 1)[0] ?? '/';
}

/** Whether the path is an agent download. `/agent` itself is a WebSocket. */
function isInstallPath(path: string): boolean {
  return path === '/install.sh' || path.startsWith('/agent/');
}

/** Sends the OpenAPI document. */
async function sendOpenApi(response: ServerResponse): Promise<void> {
  const { default: document } = await import('../openapi/openapi.json');
  sendJson(response, 200, document);
}

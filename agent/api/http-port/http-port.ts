import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type RequestListener, type Server } from 'node:http';
import type { ResolvedHttpSettings } from '@/agent/config/http-settings';
import { socketAddressText } from '@/agent/config/socket-address';
import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { CALL_LIMITS, readCall, refuse, reply } from '../local/http-call';
import type { LocalApi } from '../local/local-api';
import { respondBy } from '../local/local-routes';
import { READING_METRIC_ROUTES } from '../local/metric-routes';
import { HTTP_SD_ROUTE } from '../local/module-routes';
import type { Route } from '../local/route';
import { type AccessControl, admit } from './access-control';
import { pageRoute } from './agent-page';
import { PAGE_STYLE } from './page-style';
import { type PortSecrets, readPortSecrets } from './port-secrets';

/** By default, Node checks for timed-out connections only every 30 seconds. */
const LIMITS = { ...CALL_LIMITS, connectionsCheckingInterval: 2_000 };
const CONNECTIONS_MAX = 64;
/** Idle timeout in both directions, such as for a client that does not read its response. */
const SILENCE_MS_MAX = 30_000;

const STYLE_HASH = createHash('sha256').update(PAGE_STYLE).digest('base64');
const HEADERS = new Map([
  [
    'content-security-policy',
    `default-src 'none'; style-src 'sha256-${STYLE_HASH}'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'`,
  ],
  ['cross-origin-resource-policy', 'same-origin'],
  ['x-content-type-options', 'nosniff'],
  ['cache-control', 'no-store'],
]);

export interface HttpPortDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly choice: ResolvedHttpSettings;
  readonly api: LocalApi;
}

/**
 * Serves the agent's page and metrics read-only over TCP.
 * @returns undefined if listening fails or is not allowed; the reason is logged and the agent
 *   continues
 */
export async function openHttpPort(deps: HttpPortDeps): Promise<{ close(): void } | undefined> {
  const { choice, log } = deps;
  const address = socketAddressText(choice.address, choice.port);
  try {
    const { token, tls } = readPortSecrets(choice);
    const server = await boundedServer(tls, listener(deps, { names: choice.names, token }));
    await once(server.listen(choice.port, choice.address), 'listening');
    server.on('error', (error) =>
      log.warn('failed to accept a connection', { reason: messageOf(error) }),
    );
    log.info('serving the agent page and metrics', { url: `http${tls ? 's' : ''}://${address}/` });
    return { close: () => server.close().closeAllConnections() };
  } catch (error) {
    log.error('continuing without the HTTP port', { address, reason: messageOf(error) });
    return undefined;
  }
}

async function boundedServer(tls: PortSecrets['tls'], listen: RequestListener): Promise<Server> {
  const secure = tls && { ...LIMITS, ...tls, handshakeTimeout: LIMITS.headersTimeout };
  const server = secure
    ? (await import('node:https')).createServer(secure, listen)
    : createServer(LIMITS, listen);
  server.maxConnections = CONNECTIONS_MAX;
  server.maxRequestsPerSocket = 1;
  server.timeout = SILENCE_MS_MAX;
  return server;
}

function listener({ api, clock, log }: HttpPortDeps, gate: AccessControl): RequestListener {
  // An explicit allowlist. GET does not imply read-only: the original OpsBro leaves its cluster on
  // a GET.
  const routes: readonly Route[] = [pageRoute(clock), ...READING_METRIC_ROUTES, HTTP_SD_ROUTE];
  let turn: Promise<unknown> = Promise.resolve();

  async function handle(request: IncomingMessage): Promise<unknown> {
    admit(gate, request.headers);
    const { socket } = request;
    const call = await readCall(request);
    const route = routes.find(
      ({ method, path }) => method === call.method && path.test(call.pathname),
    );
    if (route === undefined) {
      throw new AppError(
        'NOT_FOUND',
        'This port serves /, /metrics and the Graphite and Prometheus query APIs. Use the agent socket for everything else.',
      );
    }
    // Serve one query at a time to bound memory, and skip disconnected clients.
    const answer = turn.then(() => (socket.destroyed ? null : respondBy(route, api, call)));
    turn = answer.then(nothing, nothing);
    return answer;
  }

  return (request, response) => {
    response.setHeaders(HEADERS);
    handle(request)
      .then((body) => reply(response, 200, body))
      .catch((error) => {
        if (response.destroyed) return;
        if (AppError.is(error) && error.code === 'UNAUTHENTICATED') {
          response.setHeader('www-authenticate', 'Basic realm="OpsBro agent"');
        }
        refuse(response, error, log);
      });
  };
}

function nothing(): void {}

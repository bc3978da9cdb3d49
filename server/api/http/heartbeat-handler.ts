import type { IncomingMessage, ServerResponse } from 'node:http';
import { GuessLimit } from '@/server/monitors/guess-limit';
import { type HeartbeatRequest, readSignal } from '@/server/monitors/heartbeat-signal';
import { CLIENT_ADDRESS_HEADER } from '@/server/platform/client-address';
import type { Services } from '../services';
import { BODY_BYTES_MAX, readHeartbeatBody } from './heartbeat-body';
import { type Handler, pathOf } from './http-server';
import { sendJson, sendText } from './responses';

type Outcome = readonly [status: number, text: string];

/** One tool's form of the URL, and the responses that its clients expect. */
interface Dialect {
  /** Captures the token and the signal. */
  readonly path: RegExp;
  readonly isImported: boolean;
  respond(response: ServerResponse, outcome: Outcome): void;
}

const OWN: Dialect = {
  path: /^\/api\/heartbeat\/([\w-]{32})(?:\/+([^/]+))?\/?$/,
  isImported: false,
  respond: (response, [status, text]) => sendText(response, status, `${text}\n`),
};
const KUMA: Dialect = {
  path: /^\/api\/push\/([^/]{1,200})(?:\/+([^/]+))?\/?$/,
  isImported: true,
  respond: (response, [status, msg]) =>
    sendJson(response, status, status === 200 ? { ok: true } : { ok: false, msg }),
};
const HEALTHCHECKS: Dialect = {
  path: /^\/ping\/([\da-f-]{36})(?:\/+([^/]+))?\/?$/,
  isImported: true,
  respond(response, [status, text]) {
    // Clients such as runitor cut the job's output to this size.
    response.setHeader('ping-body-limit', BODY_BYTES_MAX);
    response.setHeader('access-control-allow-origin', '*');
    sendText(response, status, text);
  },
};

const METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH'];
/** Shorter tokens could be guessed. */
const SAFE_TOKEN_LENGTH = 32;
const UNKNOWN: Outcome = [
  404,
  'Unknown heartbeat URL. Copy it from the monitor’s page, or roll back the monitor’s removal.',
];

/** A heartbeat URL, or the former URL of an imported monitor, optionally with a signal. */
export function createHeartbeatHandler(services: Services): Handler {
  const guesses = new GuessLimit(services.clock);

  /** @returns the monitor's own token, or the refusal */
  async function ownToken(request: IncomingMessage, token: string): Promise<string | Outcome> {
    const address = String(request.headers[CLIENT_ADDRESS_HEADER]);
    const isShort = token.length < SAFE_TOKEN_LENGTH;
    if (isShort && !guesses.admit(address, token))
      return [429, 'Not recorded: too many unknown tokens from this address. Wait a minute.'];
    const found = await services.monitors.findImported(token);
    if (found === undefined) return UNKNOWN;
    if (isShort) guesses.accept(address, token);
    return found === 'ambiguous'
      ? [409, 'Not recorded: several monitors have this imported_token. Remove it from the copies.']
      : found.token;
  }

  async function handle(request: IncomingMessage, dialect: Dialect): Promise<Outcome> {
    if (!METHODS.includes(request.method ?? ''))
      return [405, `Expected one of ${METHODS.join(', ')}.`];
    const [, written, suffix = ''] = dialect.path.exec(pathOf(request)) ?? [];
    if (written === undefined) return UNKNOWN;
    const token = dialect.isImported ? await ownToken(request, written) : written;
    return typeof token === 'string'
      ? receive(services.monitors, request, token, { suffix, isKumaUrl: dialect === KUMA })
      : token;
  }

  return async (request, response) => {
    const dialect = dialectOf(pathOf(request));
    const outcome = await handle(request, dialect).catch(
      // Not rethrown, because the error log would contain the token.
      (): Outcome => [503, 'Failed to store the heartbeat. Try again.'],
    );
    if (outcome[0] === 429) response.setHeader('retry-after', '60');
    dialect.respond(response, outcome);
  };
}

function dialectOf(path: string): Dialect {
  if (path.startsWith('/ping/')) return HEALTHCHECKS;
  return path.startsWith('/api/push/') ? KUMA : OWN;
}

async function receive(
  monitors: Services['monitors'],
  request: IncomingMessage,
  token: string,
  url: Pick<HeartbeatRequest, 'suffix' | 'isKumaUrl'>,
): Promise<Outcome> {
  const query = request.url?.replace(/^[^?]*\??/, '') ?? '';
  const body = await readHeartbeatBody(request);
  const settings = await monitors.outputSettings(token);
  const signal = readSignal(
    { ...url, query, body: body ?? { text: '', isTruncated: false } },
    settings,
  );
  if (signal === undefined)
    return [404, 'Not recorded: expected /start, /log, /fail or an exit code after the token.'];
  const { kind, message } = signal;
  const needsBody = settings.read_output !== 'signals' || settings.failure_pattern !== undefined;
  if (body === undefined && needsBody && kind === 'success')
    return [415, 'Not recorded: cannot decode the body. Send it plain, or as gzip, deflate or br.'];
  const isKnown = await (kind === 'start' || kind === 'log'
    ? monitors.receiveProgress(token, kind)
    : monitors.receiveHeartbeat(token, kind === 'failure', message));
  return isKnown ? [200, 'OK'] : UNKNOWN;
}

import type { IncomingMessage } from 'node:http';
import { readSignal } from '@/server/monitors/heartbeat-signal';
import type { Services } from '../services';
import { readHeartbeatBody } from './heartbeat-body';
import { type Handler, pathOf } from './http-server';
import { sendText } from './responses';

const HEARTBEAT_PATH = /^\/api\/heartbeat\/([\w-]{32})(?:\/+([^/]+))?\/?$/;
const METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'PATCH'];
const UNKNOWN_URL =
  'Unknown heartbeat URL. Copy it from the monitor’s page, or roll back the monitor’s removal.\n';

/** `/api/heartbeat/TOKEN`, optionally with a signal in its path, query or body. */
export function createHeartbeatHandler({ monitors }: Services): Handler {
  return async (request, response) => {
    if (!METHODS.includes(request.method ?? ''))
      return sendText(response, 405, `Expected one of ${METHODS.join(', ')}.\n`);
    try {
      sendText(response, ...(await receive(monitors, request)));
    } catch {
      // Not rethrown, because the error log would contain the token.
      sendText(response, 503, 'Failed to store the heartbeat. Try again.\n');
    }
  };
}

async function receive(
  monitors: Services['monitors'],
  request: IncomingMessage,
): Promise<[status: number, text: string]> {
  const [, token, suffix = ''] = HEARTBEAT_PATH.exec(pathOf(request)) ?? [];
  if (token === undefined) return [404, UNKNOWN_URL];
  const query = request.url?.replace(/^[^?]*\??/, '') ?? '';
  const body = await readHeartbeatBody(request);
  const signal = readSignal({ suffix, query, body: body ?? { text: '', isTruncated: false } });
  if (signal === undefined)
    return [404, 'Not recorded: expected /start, /log, /fail or an exit code after the token.\n'];
  const { kind, message } = signal;
  if (body === undefined && kind === 'success')
    return [
      415,
      'Not recorded: cannot decode the body. Send it plain, or as gzip, deflate or br.\n',
    ];
  const isKnown = await (kind === 'start' || kind === 'log'
    ? monitors.receiveProgress(token, kind)
    : monitors.receiveHeartbeat(token, kind === 'failure', message));
  return isKnown ? [200, 'OK\n'] : [404, UNKNOWN_URL];
}

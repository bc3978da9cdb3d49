import type { Services } from '../services';
import { type Handler, pathOf } from './http-server';
import { sendText } from './responses';

const HEARTBEAT_PATH = /^\/api\/heartbeat\/([\w-]{32})(?:\/(fail|\d{1,3}))?\/?$/;

/** `/api/heartbeat/TOKEN`, optionally followed by `/fail` or the job's exit code. */
export function createHeartbeatHandler({ monitors }: Services): Handler {
  return async (request, response) => {
    if (!['GET', 'HEAD', 'POST'].includes(request.method ?? '')) {
      return sendText(response, 405, 'Expected GET, HEAD or POST.\n');
    }
    const [, token, outcome = '0'] = HEARTBEAT_PATH.exec(pathOf(request)) ?? [];
    try {
      const isKnown =
        token !== undefined && (await monitors.receiveHeartbeat(token, Number(outcome) !== 0));
      if (isKnown) return sendText(response, 200, 'OK\n');
      sendText(response, 404, 'Unknown heartbeat URL. Copy it from the monitor’s page.\n');
    } catch {
      // Not rethrown, because the error log would contain the token.
      sendText(response, 503, 'Failed to store the heartbeat. Try again.\n');
    }
  };
}

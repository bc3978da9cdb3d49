import type { Services } from '../services';
import { type Handler, pathOf } from './http-server';
import { sendText } from './responses';

const HEARTBEAT_PATH = /^\/api\/heartbeat\/([\w-]{32})(?:\/+([^/]+))?\/?$/;
/** Windows exit codes have 32 bits and may be negative. PowerShell's `$?` is True or False. */
const OUTCOME = /^(?:fail|true|false|[+-]?\d+|0x[\da-f]+)$/i;

/** `/api/heartbeat/TOKEN`, optionally followed by `/fail` or the job's exit code. */
export function createHeartbeatHandler({ monitors }: Services): Handler {
  return async (request, response) => {
    if (!['GET', 'HEAD', 'POST'].includes(request.method ?? '')) {
      return sendText(response, 405, 'Expected GET, HEAD or POST.\n');
    }
    const [, token, outcome = '0'] = HEARTBEAT_PATH.exec(pathOf(request)) ?? [];
    if (!OUTCOME.test(outcome)) {
      return sendText(
        response,
        404,
        'Not recorded: expected /fail or an exit code after the token.\n',
      );
    }
    const isFailure = Number(outcome) !== 0 && outcome.toLowerCase() !== 'true';
    try {
      const isKnown = token !== undefined && (await monitors.receiveHeartbeat(token, isFailure));
      if (isKnown) return sendText(response, 200, 'OK\n');
      sendText(
        response,
        404,
        'Unknown heartbeat URL. Copy it from the monitor’s page, or roll back the monitor’s removal.\n',
      );
    } catch {
      // Not rethrown, because the error log would contain the token.
      sendText(response, 503, 'Failed to store the heartbeat. Try again.\n');
    }
  };
}

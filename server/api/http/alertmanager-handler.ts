import type { AlertmanagerMessage } from '@/common/alerting/alertmanager';
import { parseJson } from '@/common/base/json';
import { CLIENT_ADDRESS_HEADER } from '@/server/platform/client-address';
import { createCaller } from '../app-router';
import type { Services } from '../services';
import { httpErrorOf } from './http-error';
import type { Handler } from './http-server';
import { readBody } from './read-body';
import { headersOf } from './request-headers';
import { sendJson } from './responses';

/** Some ten thousand alerts: those of a group come together, and never again when they are refused. */
const BODY_MIB_MAX = 16;

/**
 * `POST /api/alertmanager`: what Alertmanager's webhook sends, with a token as its credentials. The
 * same as the procedure `alertmanager.receive`, whose scope the token needs.
 */
export function createAlertmanagerHandler(services: Services): Handler {
  return async (request, response) => {
    if (request.method !== 'POST') {
      return sendJson(response, 405, { error: 'Expected POST from an Alertmanager webhook.' });
    }
    try {
      const headers = headersOf(request);
      const address = headers.get(CLIENT_ADDRESS_HEADER) ?? '';
      // Nobody's body is read before it is known whose it is.
      const { actor } = await services.doorkeeper.byToken(headers.get('authorization'), address);
      const body = parseJson(await readBody(request, BODY_MIB_MAX));
      const caller = createCaller({ actor, address, services });
      // The procedure checks it.
      const repeatInterval = new URL(request.url ?? '', 'http://localhost').searchParams.get(
        'repeat_interval',
      );
      const message = repeatInterval === null ? body : { ...Object(body), repeatInterval };
      sendJson(response, 200, await caller.alertmanager.receive(message as AlertmanagerMessage));
    } catch (thrown) {
      const fault = httpErrorOf(thrown);
      if (fault === undefined) throw thrown;
      response.setHeader('connection', 'close');
      sendJson(response, fault.status, { error: fault.message });
    }
  };
}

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

/**
 * Room for roughly 10,000 alerts. A group arrives in one request and is not retried if rejected.
 */
const BODY_MIB_MAX = 16;

/**
 * `POST /api/alertmanager`: receives Alertmanager webhooks, authenticated by token. Equivalent to
 * `alertmanager.receive`, and requires its scope.
 */
export function createAlertmanagerHandler(services: Services): Handler {
  return async (request, response) => {
    if (request.method !== 'POST') {
      return sendJson(response, 405, { error: 'Expected POST from an Alertmanager webhook.' });
    }
    try {
      const headers = headersOf(request);
      const address = headers.get(CLIENT_ADDRESS_HEADER) ?? '';
      // Authenticate before reading the body.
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

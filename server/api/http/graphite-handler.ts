import { GRAPHITE_TYPES, handleGraphiteRequest } from '@/common/metrics/graphite/http-api';
import type { Services } from '../services';
import { httpErrorOf } from './http-error';
import { type Handler, pathOf } from './http-server';
import { authoriseMetricRequest, parametersOf } from './metric-request';
import { sendJson, sendText } from './responses';

/**
 * The Graphite API for Grafana under `/api/graphite/`. Requires a token that can read metrics, as
 * Bearer or as the Basic password.
 */
export function createGraphiteHandler(services: Services): Handler {
  const { graphite, clock } = services;
  return async (request, response) => {
    try {
      await authoriseMetricRequest('metrics.query', services, request);
      const path = pathOf(request).slice('/api/graphite/'.length).replace(/\/$/, '');
      const given = await parametersOf(request);
      const answer = await handleGraphiteRequest(graphite, path, given, clock.wallMs());
      if (answer.is === 'json') return sendJson(response, 200, answer.value);
      response.writeHead(200, {
        'content-type': GRAPHITE_TYPES[answer.is],
        'cache-control': 'no-store',
      });
      response.end(answer.text);
    } catch (thrown) {
      const fault = httpErrorOf(thrown);
      if (fault === undefined) throw thrown;
      response.setHeader('connection', 'close');
      // Grafana shows the whole body as the reason.
      sendText(response, fault.status, `${fault.message}\n`);
    }
  };
}

import type { ServerResponse } from 'node:http';
import { handlePrometheusRequest } from '@/common/metrics/promql/http-api';
import { rulesResponse } from '@/common/metrics/rules/rules-api';
import type { Services } from '../services';
import { httpErrorOf } from './http-error';
import { type Handler, pathOf } from './http-server';
import { authoriseMetricRequest, parametersOf } from './metric-request';
import { sendJson, sendJsonText } from './responses';

/**
 * The Prometheus API for Grafana under `/api/prometheus/api/v1/`. Requires a token that can read
 * metrics, as Bearer or as the Basic password.
 */
export function createPrometheusHandler(services: Services): Handler {
  const { prometheus, queryRules, clock } = services;
  return async (request, response) => {
    const closed = new AbortController();
    response.once('close', () => {
      // Aborting captures a stack trace, which a completed request does not need.
      if (!response.writableEnded) closed.abort();
    });
    try {
      await authoriseMetricRequest('metrics.query', services, request);
      const path = pathOf(request).slice('/api/prometheus/api/v1/'.length);
      const given = await parametersOf(request);
      if (path === 'rules' || path === 'alerts') {
        const data = rulesResponse(path, await queryRules.list(), given);
        return sendJson(response, 200, { status: 'success', data });
      }
      const source = prometheus.forRequest(closed.signal);
      sendJsonText(response, await handlePrometheusRequest(source, path, given, clock.wallMs()));
    } catch (thrown) {
      const fault = httpErrorOf(thrown);
      if (fault === undefined) throw thrown;
      refuse(response, fault);
    }
  };
}

function refuse(
  response: ServerResponse,
  { status, message }: { readonly status: number; readonly message: string },
): void {
  response.setHeader('connection', 'close');
  const errorType = status === 400 ? 'bad_data' : 'execution';
  sendJson(response, status, { status: 'error', errorType, error: message });
}

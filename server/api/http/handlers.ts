import type { Database } from '@/server/db/database';
import { createExposition } from '../health/exposition';
import { createBuildHandler } from '../install/build-handler';
import type { Services } from '../services';
import { createAlertmanagerHandler } from './alertmanager-handler';
import { createGraphiteHandler } from './graphite-handler';
import { createHeartbeatHandler } from './heartbeat-handler';
import { type Handler, type Handlers, pathOf } from './http-server';
import { createOtlpHandler, OTLP_PATH } from './otlp-handler';
import type { Pages } from './pages';
import { createPrometheusHandler } from './prometheus-handler';
import { createRemoteWriteHandler, REMOTE_WRITE_PATH } from './remote-write-handler';
import { createStatusHandler } from './status-handler';

export interface HandlersDeps {
  readonly services: Services;
  readonly database: Database;
  readonly userApi: { readonly http: Handler };
  readonly pages: Pick<Pages, 'handle'>;
  readonly install: Handler;
}

/** The HTTP handlers used once startup is complete. */
export function createHandlers({
  services,
  database,
  userApi,
  pages,
  install,
}: HandlersDeps): Handlers {
  const answer = createPrometheusHandler(services);
  const receivers = new Map([
    [REMOTE_WRITE_PATH, createRemoteWriteHandler(services)],
    [OTLP_PATH, createOtlpHandler(services)],
  ]);
  const exposition = createExposition(services);
  return {
    pages: createStatusHandler(services, pages.handle),
    trpc: userApi.http,
    auth: services.auth.handle,
    alertmanager: createAlertmanagerHandler(services),
    heartbeat: createHeartbeatHandler(services),
    graphite: createGraphiteHandler(services),
    prometheus: (request, response) =>
      (receivers.get(pathOf(request)) ?? answer)(request, response),
    install: createBuildHandler(services.agentBuilds, install),
    async metrics(_request, response) {
      const text = await exposition.text();
      response.writeHead(200, { 'content-type': exposition.contentType });
      response.end(text);
    },
    readiness() {
      const { state } = database.health();
      return { ready: state === 'open', step: `the database is ${state}` };
    },
  };
}

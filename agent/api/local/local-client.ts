import type { NodeAlertRequest } from '@/common/protocol/node-alerts';
import { callAgent, isNotRunning } from './call-agent';
import type { CHECK_HANDLERS } from './check-routes';
import type { CLUSTER_HANDLERS } from './cluster-routes';
import type { COMPLIANCE_HANDLERS } from './compliance-routes';
import type { PACK_SYNC_HANDLERS } from './configuration-routes';
import type { DETECTION_HANDLERS } from './detection-routes';
import type { DIAGNOSTIC_HANDLERS } from './diagnostic-routes';
import type { DOCKER_HANDLERS } from './docker-routes';
import {
  ENDPOINTS,
  type EncodedCall,
  type Endpoint,
  type Endpoints,
  METRICS_MS,
  type TimeRange,
} from './endpoints';
import type { KV_HANDLERS } from './kv-routes';
import type { AGENT_HANDLERS } from './local-routes';
import type { METRIC_HANDLERS } from './metric-routes';
import type { MODULE_HANDLERS } from './module-routes';
import type { RAFT_HANDLERS } from './raft-routes';
import type { ROLE_HANDLERS } from './role-routes';

interface TopicHandlers {
  agent: typeof AGENT_HANDLERS;
  checks: typeof CHECK_HANDLERS;
  detection: typeof DETECTION_HANDLERS;
  roles: typeof ROLE_HANDLERS;
  cluster: typeof CLUSTER_HANDLERS;
  compliance: typeof COMPLIANCE_HANDLERS;
  diagnostics: typeof DIAGNOSTIC_HANDLERS;
  docker: typeof DOCKER_HANDLERS;
  kv: typeof KV_HANDLERS;
  metrics: typeof METRIC_HANDLERS;
  modules: typeof MODULE_HANDLERS;
  raft: typeof RAFT_HANDLERS;
  packSync: typeof PACK_SYNC_HANDLERS;
}

/** A topic's methods: arguments from its endpoints, results from its handlers. */
type TopicClient<Topic extends keyof Endpoints> = {
  readonly [Name in keyof Endpoints[Topic] & keyof TopicHandlers[Topic]]: [
    Endpoints[Topic][Name],
    TopicHandlers[Topic][Name],
  ] extends [Endpoint<infer Arguments>, (...given: never) => infer Result]
    ? (...given: Arguments) => Promise<Awaited<Result>>
    : never;
};

/** A series in Graphite's render format. */
export interface RenderedSeries {
  readonly target: string;
  readonly datapoints: readonly (readonly [value: number | null, atSeconds: number])[];
}

export type LocalClient = ReturnType<typeof createLocalClient>;

/** The CLI's client for the agent's socket. Every call may throw {AppError}. */
export function createLocalClient(socketPath: string) {
  const bind = <Topic extends keyof Endpoints>(topic: Topic) => topicClient(socketPath, topic);
  const agent = bind('agent');
  return {
    socketPath,
    ...agent,
    /** The agent relays the server's response, whose type depends on the request. */
    askAlerts: agent.askAlerts as <Result>(request: NodeAlertRequest) => Promise<Result>,
    ...bind('checks'),
    ...bind('detection'),
    ...bind('roles'),
    ...bind('cluster'),
    ...bind('compliance'),
    ...bind('diagnostics'),
    ...bind('docker'),
    kv: bind('kv'),
    modules: { ...bind('modules'), ...bind('raft'), ...bind('packSync') },
    metrics: {
      ...bind('metrics'),
      /** Uses the Graphite API, whose routes and response format Graphite defines. */
      render(targets: readonly string[], range: TimeRange, points: number) {
        const form = new URLSearchParams({ ...range, maxDataPoints: String(points) });
        for (const target of targets) form.append('target', target);
        return callAgent<RenderedSeries[]>(socketPath, {
          method: 'POST',
          path: '/render',
          body: `${form}`,
          timeoutMs: METRICS_MS,
        });
      },
    },
    /** Describes the listener, such as `the agent with pid 12`, if there is one. Never throws. */
    async holder(): Promise<string | undefined> {
      try {
        return `the agent with pid ${(await agent.info()).pid}`;
      } catch (error) {
        return isNotRunning(error) ? undefined : 'another process';
      }
    },
  };
}

function topicClient<Topic extends keyof Endpoints>(
  socketPath: string,
  topic: Topic,
): TopicClient<Topic> {
  const methods = Object.entries<Endpoint>(ENDPOINTS[topic]).map(([name, endpoint]) => [
    name,
    (...given: never) => {
      const call = endpoint.encode(...given);
      return callAgent(socketPath, {
        method: endpoint.method,
        path: pathOf(endpoint.path, call),
        body: call.body ?? '',
        timeoutMs: call.timeoutMs ?? endpoint.timeoutMs,
      });
    },
  ]);
  return Object.fromEntries(methods);
}

function pathOf(template: string, { name, query = {} }: EncodedCall): string {
  const path = template.replace(
    /\/:name[?+]?/,
    name === undefined ? '' : `/${encodeURIComponent(name)}`,
  );
  const search = new URLSearchParams();
  for (const [key, value] of Object.entries(query)) {
    if (value !== undefined) search.set(key, String(value));
  }
  return search.size === 0 ? path : `${path}?${search}`;
}

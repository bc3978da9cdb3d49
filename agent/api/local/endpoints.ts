import type { SignedLeave } from '@/agent/cluster/cluster-api';
import type { WriteOptions } from '@/agent/cluster/kv/kv-store';
import type { Publication } from '@/agent/cluster/pack-sync/pack-sync';
import type { LockRequest } from '@/agent/cluster/raft/lock-table';
import type { ExecCall } from '@/common/fleet/exec';
import type { NodeAlertRequest } from '@/common/protocol/node-alerts';

export type Method = 'GET' | 'POST' | 'PUT' | 'DELETE';

/** Where the arguments of a client method go in the request. */
export interface EncodedCall {
  readonly name?: string | undefined;
  readonly query?: Readonly<Record<string, string | number | undefined>>;
  readonly body?: string;
  readonly timeoutMs?: number;
}

export interface Endpoint<Arguments extends unknown[] = never> {
  readonly method: Method;
  /** May have one parameter: `:name`, the optional `:name?`, or `:name+`, which allows slashes. */
  readonly path: string;
  readonly encode: (...given: Arguments) => EncodedCall;
  readonly timeoutMs: number;
}

/** Times in Graphite syntax, such as `-1h`. */
export interface TimeRange {
  readonly from: string;
  readonly until: string;
}

const DEFAULT_MS = 5_000;
/** A collector may run until the timeout set by its pack. */
const RUN_MS = 120_000;
/** An expression's host queries share a 30-second timeout. */
const EVALUATE_MS = 40_000;
/** A join tries each address of a name in turn, and a leave is broadcast for several seconds. */
const GOSSIP_MS = 30_000;
/** Package managers can be slow. */
const RULES_MS = 900_000;
/** An overloaded agent responds slowly, which is when its log is needed most. */
const FOLLOW_MS = 55_000;
/** Reading a year of many series is slow. */
export const METRICS_MS = 30_000;
const MODULE_MS = 60_000;

const none = (): EncodedCall => ({});
const named = (name: string): EncodedCall => ({ name });
const optionallyNamed = (name?: string): EncodedCall => ({ name });
const json = <Body>(body: Body): EncodedCall => ({ body: JSON.stringify(body) });
const namedJson = <Body>(name: string, body: Body): EncodedCall => ({ name, ...json(body) });

function endpoint<Arguments extends unknown[]>(
  method: Method,
  path: string,
  encode: (...given: Arguments) => EncodedCall,
  timeoutMs: number = DEFAULT_MS,
): Endpoint<Arguments> {
  return { method, path, encode, timeoutMs };
}

/**
 * The routes that commands call, by topic. Both the router and the client are derived from this
 * table. It imports only types, so a command starts without loading the agent.
 */
export const ENDPOINTS = {
  agent: {
    info: endpoint('GET', '/v1/agent', none),
    settings: endpoint('GET', '/v1/settings', none),
    handlers: endpoint('GET', '/v1/handlers', none),
    collectors: endpoint('GET', '/v1/collectors', none),
    collector: endpoint('GET', '/v1/collectors/:name', named),
    run: endpoint('POST', '/v1/collectors/:name/run', named, RUN_MS),
    functions: endpoint('GET', '/v1/evaluator', none),
    evaluate: endpoint(
      'POST',
      '/v1/evaluator',
      (expression: string, pack?: string) => json({ expression, pack }),
      EVALUATE_MS,
    ),
    askAlerts: endpoint('POST', '/v1/alerts', json<NodeAlertRequest>, EVALUATE_MS),
    changeKey: endpoint('POST', '/v1/change-key', none),
    retire: endpoint('POST', '/v1/retire', none, RUN_MS),
    endPatchTurn: endpoint('DELETE', '/v1/patch-turn', none),
    stop: endpoint('POST', '/v1/stop', none),
  },
  checks: {
    checks: endpoint('GET', '/v1/checks', none),
    check: endpoint('GET', '/v1/checks/:name', named),
    checkHistory: endpoint('GET', '/v1/history/checks', none),
    itemHistory: endpoint('GET', '/v1/history/items/:name', named),
    forgetItem: endpoint('DELETE', '/v1/items/:name', named),
    explainCheck: endpoint('GET', '/v1/checks/:name/explain', named, EVALUATE_MS),
    runCheck: endpoint('POST', '/v1/checks/:name/run', named, RUN_MS),
  },
  detection: {
    detectors: endpoint('GET', '/v1/detectors', none),
    runDetectors: endpoint('POST', '/v1/detectors/:name?/run', optionallyNamed, RUN_MS),
    explainDetector: endpoint('GET', '/v1/detectors/:name/explain', named, EVALUATE_MS),
    memberships: endpoint('GET', '/v1/groups', none),
    groupHistory: endpoint('GET', '/v1/history/groups', none),
    addGroup: endpoint('PUT', '/v1/groups/:name', named),
    removeGroup: endpoint('DELETE', '/v1/groups/:name', named),
  },
  roles: {
    roles: endpoint('GET', '/v1/roles', none),
    explainRole: endpoint('GET', '/v1/roles/:name/explain', named, EVALUATE_MS),
  },
  cluster: {
    cluster: endpoint('GET', '/v1/cluster', none),
    members: endpoint('GET', '/v1/members', none),
    memberHistory: endpoint('GET', '/v1/history/members', none),
    joinMembers: endpoint(
      'POST',
      '/v1/members/join',
      (address: string) => json({ address }),
      GOSSIP_MS,
    ),
    leaveCluster: endpoint('POST', '/v1/members/leave', none, GOSSIP_MS),
    member: endpoint('GET', '/v1/members/:name', named),
    pingMember: endpoint('POST', '/v1/members/:name/ping', named, GOSSIP_MS),
    expelMember: endpoint('POST', '/v1/members/:name/leave', namedJson<SignedLeave>, GOSSIP_MS),
    detectMembers: endpoint('POST', '/v1/detect', (timeoutMs: number) => ({
      ...json({ timeoutMs }),
      timeoutMs: timeoutMs + GOSSIP_MS,
    })),
    zones: endpoint('GET', '/v1/zones', none),
    changeZone: endpoint('PUT', '/v1/zone', (zone: string) => json({ zone })),
    reloadZoneKey: endpoint('POST', '/v1/zones/:name/reload-key', named, GOSSIP_MS),
    clusterEvents: endpoint('GET', '/v1/events', none),
    broadcastEvent: endpoint(
      'POST',
      '/v1/events',
      (type: string, payload: string) => json({ type, payload }),
      GOSSIP_MS,
    ),
  },
  compliance: {
    compliance: endpoint('GET', '/v1/compliance', none, RULES_MS),
    complianceHistory: endpoint('GET', '/v1/history/compliance', none, RULES_MS),
    generators: endpoint('GET', '/v1/generators', none, RULES_MS),
    generatorHistory: endpoint('GET', '/v1/history/generators', none, RULES_MS),
    planGenerators: endpoint('GET', '/v1/generators/plan', none, RULES_MS),
    runRules: endpoint(
      'POST',
      '/v1/compliance/:name/run',
      (name: string, timeoutMs: number = RULES_MS, retry?: string) => ({
        name,
        timeoutMs,
        query: { retry },
      }),
    ),
    planRules: endpoint('GET', '/v1/plan/:name?', optionallyNamed, RULES_MS),
    appliedChange: endpoint('GET', '/v1/changes/:name/diff', named, RULES_MS),
    undoChange: endpoint('POST', '/v1/changes/:name/undo', named, RULES_MS),
    pauseChanges: endpoint('PUT', '/v1/changes/pause', (why: string) => json({ why })),
    resumeChanges: endpoint('DELETE', '/v1/changes/pause', none),
  },
  diagnostics: {
    threads: endpoint('GET', '/v1/threads', none),
    logParts: endpoint('GET', '/v1/log/parts', none),
    logProblems: endpoint('GET', '/v1/log/problems', none),
    followLog: endpoint(
      'GET',
      '/v1/log/follow',
      (part: string, cursor?: number) => ({ query: { part, cursor } }),
      FOLLOW_MS,
    ),
  },
  docker: {
    docker: endpoint('GET', '/v1/docker', none),
  },
  kv: {
    list: endpoint('GET', '/v1/kv', (prefix: string) => ({ query: { prefix } })),
    get: endpoint('GET', '/v1/kv/:name+', named),
    put: endpoint(
      'PUT',
      '/v1/kv/:name+',
      (name: string, body: string, { ttlMs, version }: WriteOptions) => ({
        name,
        body,
        query: { ttl: ttlMs && ttlMs / 1_000, version },
      }),
    ),
    delete: endpoint('DELETE', '/v1/kv/:name+', (name: string, { version }: WriteOptions) => ({
      name,
      query: { version },
    })),
  },
  metrics: {
    list: endpoint('GET', '/v1/metrics', (start: string) => ({ query: { start } })),
    dump: endpoint(
      'GET',
      '/v1/metrics/:name',
      (name: string, range: TimeRange) => ({ name, query: { ...range } }),
      METRICS_MS,
    ),
    put: endpoint('POST', '/v1/metrics', (name: string, value: number, atMs?: number) =>
      json({ name, value, atMs }),
    ),
  },
  modules: {
    status: endpoint('GET', '/v1/modules', none, MODULE_MS),
    dnsNames: endpoint('GET', '/v1/dns', none, MODULE_MS),
    callExecutor: endpoint('POST', '/v1/exec/:name', namedJson<ExecCall>, MODULE_MS),
  },
  raft: {
    raft: endpoint('GET', '/v1/raft', none, MODULE_MS),
    bootstrapRaft: endpoint(
      'POST',
      '/v1/raft/bootstrap',
      (voters: readonly string[]) => json({ voters }),
      MODULE_MS,
    ),
    recoverRaft: endpoint('POST', '/v1/raft/recover', none, MODULE_MS),
    addVoter: endpoint('PUT', '/v1/raft/voters/:name', named, MODULE_MS),
    removeVoter: endpoint('DELETE', '/v1/raft/voters/:name', named, MODULE_MS),
    lock: endpoint('POST', '/v1/locks', json<LockRequest>, MODULE_MS),
  },
  packSync: {
    publishPack: endpoint('POST', '/v1/pack-sync/publish', json<Publication>, MODULE_MS),
    fetchPacks: endpoint('POST', '/v1/pack-sync/fetch/:name', named, MODULE_MS),
  },
};

export type Endpoints = typeof ENDPOINTS;

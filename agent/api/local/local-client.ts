import { type IncomingMessage, request } from 'node:http';
import { AppError, type ErrorCode } from '@/common/base/errors';
import { isWindows } from '@/common/node/is-windows';
import type { NodeAlertRequest } from '@/common/protocol/node-alerts';
import type { AgentInfo } from '../agent-info';
import { type ClusterClient, createClusterClient } from './cluster-client';
import { type ComplianceClient, createComplianceClient } from './compliance-client';
import { createDiagnosticClient, type DiagnosticClient } from './diagnostic-client';
import type { LocalError } from './http-call';
import { createKvClient, type KvClient } from './kv-client';
import type { LocalApi } from './local-api';
import { createMetricClient, type MetricClient } from './metric-client';
import { createModuleClient, type ModuleClient } from './module-client';
import { pipeEndpoint } from './windows-pipe';

/** Operations of the local API as a client calls them. */
export type Remote<Names extends keyof LocalApi> = {
  readonly [Name in Names]: (
    ...given: Parameters<LocalApi[Name]>
  ) => Promise<Awaited<ReturnType<LocalApi[Name]>>>;
};

/** The CLI's client for the agent's socket. Every call may throw {AppError}. */
export interface LocalClient
  extends ClusterClient,
    ComplianceClient,
    DiagnosticClient,
    Remote<'info' | 'settings' | 'handlers' | 'changeKey' | 'stop'>,
    Remote<'collectors' | 'collector' | 'run' | 'functions' | 'evaluate'>,
    Remote<'checks' | 'check' | 'checkHistory' | 'explainCheck' | 'runCheck'>,
    Remote<'detectors' | 'runDetectors' | 'explainDetector' | 'roles' | 'explainRole'>,
    Remote<'memberships' | 'groupHistory' | 'configureGroup'> {
  readonly socketPath: string;
  metrics: MetricClient;
  kv: KvClient;
  modules: ModuleClient;
  askAlerts<Answer>(request: NodeAlertRequest): Promise<Answer>;
  /**
   * Describes the listener, such as `the agent with pid 12`; `undefined` if there is none. Never
   * throws.
   */
  holder(): Promise<string | undefined>;
}

const ANSWER_MS_MAX = 5_000;
/** A collector may run until the timeout set by its pack. */
const RUN_MS_MAX = 120_000;
/** An expression's host queries share a 30-second timeout. */
const EVALUATE_MS_MAX = 40_000;
const ANSWER_BYTES_MAX = 16_000_000;

export function createLocalClient(socketPath: string): LocalClient {
  const ask: CallAgent = (given) => call({ socketPath, ...given });
  const get = <Answer>(path: string) => ask<Answer>({ path, method: 'GET' });
  const post = <Answer>(path: string, timeoutMs: number) =>
    ask<Answer>({ path, method: 'POST', timeoutMs });
  const explain = <Answer>(path: string) =>
    ask<Answer>({ path: `${path}/explain`, method: 'GET', timeoutMs: EVALUATE_MS_MAX });
  const named = (name: string) => `/v1/collectors/${encodeURIComponent(name)}`;
  return {
    socketPath,
    info: () => get('/v1/agent'),
    collectors: () => get('/v1/collectors'),
    collector: (name) => get(named(name)),
    run: (name) => post(`${named(name)}/run`, RUN_MS_MAX),
    functions: () => get('/v1/evaluator'),
    handlers: () => get('/v1/handlers'),
    evaluate: (expression, pack) =>
      ask({
        path: '/v1/evaluator',
        method: 'POST',
        timeoutMs: EVALUATE_MS_MAX,
        body: JSON.stringify({ expression, pack }),
      }),
    checks: () => get('/v1/checks'),
    check: (name) => get(`/v1/checks/${encodeURIComponent(name)}`),
    checkHistory: () => get('/v1/history/checks'),
    explainCheck: (name) => explain(`/v1/checks/${encodeURIComponent(name)}`),
    runCheck: (name) => post(`/v1/checks/${encodeURIComponent(name)}/run`, RUN_MS_MAX),
    detectors: () => get('/v1/detectors'),
    runDetectors: (name) =>
      post(
        `/v1/detectors${name === undefined ? '' : `/${encodeURIComponent(name)}`}/run`,
        RUN_MS_MAX,
      ),
    explainDetector: (name) => explain(`/v1/detectors/${encodeURIComponent(name)}`),
    memberships: () => get('/v1/groups'),
    groupHistory: () => get('/v1/history/groups'),
    async configureGroup(change, group) {
      const path = `/v1/groups/${encodeURIComponent(group)}`;
      const method = change === 'add' ? 'PUT' : 'DELETE';
      return (await ask<{ changed: boolean }>({ path, method })).changed;
    },
    roles: () => get('/v1/roles'),
    explainRole: (name) => explain(`/v1/roles/${encodeURIComponent(name)}`),
    settings: () => get('/v1/settings'),
    metrics: createMetricClient(ask),
    kv: createKvClient(ask),
    modules: createModuleClient(ask),
    ...createClusterClient(ask),
    ...createComplianceClient(ask),
    ...createDiagnosticClient(ask),
    askAlerts: (request) =>
      ask({
        ...{ path: '/v1/alerts', method: 'POST', timeoutMs: EVALUATE_MS_MAX },
        body: JSON.stringify(request),
      }),
    changeKey: async () => void (await post('/v1/change-key', ANSWER_MS_MAX)),
    stop: async () => void (await post('/v1/stop', ANSWER_MS_MAX)),
    async holder() {
      try {
        const { pid } = await get<AgentInfo>('/v1/agent');
        return `the agent with pid ${pid}`;
      } catch (error) {
        return isNotRunning(error) ? undefined : 'another process';
      }
    },
  };
}

/** Sends one request to the agent's socket. */
export type CallAgent = <Answer>(given: Omit<Call, 'socketPath'>) => Promise<Answer>;

interface Call {
  readonly socketPath: string;
  readonly path: string;
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  readonly timeoutMs?: number;
  readonly body?: string;
}

async function call<Answer>(given: Call): Promise<Answer> {
  const response = await send(given);
  const answer: unknown = JSON.parse(await textOf(response));
  if (response.statusCode !== undefined && response.statusCode < 400) return answer as Answer;
  const { code, message } = (answer as LocalError).error;
  throw new AppError(code as ErrorCode, message);
}

function send({ timeoutMs = ANSWER_MS_MAX, body = '', ...target }: Call): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    let endpoint = {};
    try {
      if (isWindows) endpoint = pipeEndpoint(target.socketPath);
    } catch (error) {
      reject(unreachable(target, error as NodeJS.ErrnoException));
      return;
    }
    const outgoing = request({
      ...target,
      ...endpoint,
      agent: false,
      signal: AbortSignal.timeout(timeoutMs),
    });
    outgoing.on('response', resolve);
    outgoing.on('error', (error: NodeJS.ErrnoException) => reject(unreachable(target, error)));
    outgoing.end(body);
  });
}

async function textOf(response: IncomingMessage): Promise<string> {
  const pieces: Buffer[] = [];
  let sizeBytes = 0;
  for await (const piece of response as AsyncIterable<Buffer>) {
    sizeBytes += piece.length;
    if (sizeBytes > ANSWER_BYTES_MAX) throw new AppError('INVALID', 'The response is too large.');
    pieces.push(piece);
  }
  return Buffer.concat(pieces).toString('utf8');
}

function unreachable({ socketPath }: Pick<Call, 'socketPath'>, error: NodeJS.ErrnoException) {
  if (error.code === 'EACCES' || error.code === 'EPERM') {
    return new AppError(
      'FORBIDDEN',
      `The agent at ${socketPath} belongs to another user; run this as that user or as root.`,
      { cause: error },
    );
  }
  const why =
    error.name === 'AbortError' || error.name === 'TimeoutError'
      ? 'timed out'
      : 'connection failed';
  return new AppError('UNREACHABLE', `Cannot reach the agent at ${socketPath}: ${why}.`, {
    cause: error,
  });
}

/** The socket is missing, or its process has exited. */
export function isNotRunning(error: unknown): boolean {
  const cause = AppError.is(error) ? (error.cause as NodeJS.ErrnoException | undefined) : undefined;
  return cause?.code === 'ENOENT' || cause?.code === 'ENOTDIR' || cause?.code === 'ECONNREFUSED';
}

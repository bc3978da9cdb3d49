import type { ThreadUsage } from '@/agent/platform/threads';
import type { LogRecord } from '@/common/node/log-line';
import type { FollowedLog } from '@/common/node/log-tap';
import type { DockerStatus } from './docker-routes';
import type { CallAgent } from './local-client';

export interface DiagnosticClient {
  threads(): Promise<ThreadUsage[]>;
  logParts(): Promise<string[]>;
  logProblems(): Promise<LogRecord[]>;
  followLog(part: string, cursor?: number): Promise<FollowedLog>;
  docker(): Promise<DockerStatus>;
}

/** An overloaded agent responds slowly, which is when its log is needed most. */
const FOLLOW_TIMEOUT_MS = 55_000;

export function createDiagnosticClient(ask: CallAgent): DiagnosticClient {
  const get = <Answer>(path: string) => ask<Answer>({ path, method: 'GET' });
  return {
    threads: () => get('/v1/threads'),
    logParts: () => get('/v1/log/parts'),
    logProblems: () => get('/v1/log/problems'),
    followLog(part, cursor) {
      const query = new URLSearchParams({ part });
      if (cursor !== undefined) query.set('cursor', String(cursor));
      return ask({ path: `/v1/log/follow?${query}`, method: 'GET', timeoutMs: FOLLOW_TIMEOUT_MS });
    },
    docker: () => get('/v1/docker'),
  };
}

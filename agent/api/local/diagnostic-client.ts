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

export function createDiagnosticClient(ask: CallAgent): DiagnosticClient {
  const get = <Answer>(path: string) => ask<Answer>({ path, method: 'GET' });
  return {
    threads: () => get('/v1/threads'),
    logParts: () => get('/v1/log/parts'),
    logProblems: () => get('/v1/log/problems'),
    followLog(part, cursor) {
      const query = new URLSearchParams({ part });
      if (cursor !== undefined) query.set('cursor', String(cursor));
      return get(`/v1/log/follow?${query}`);
    },
    docker: () => get('/v1/docker'),
  };
}

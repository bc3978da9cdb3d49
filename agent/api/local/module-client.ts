import type { DnsName } from '@/agent/cluster/dns/dns-module';
import type { Publication } from '@/agent/cluster/pack-sync/pack-sync';
import type { LockRequest, LockResult } from '@/agent/cluster/raft/lock-table';
import type { ExecCall } from '@/common/fleet/exec';
import type { ModuleStatus } from '@/common/fleet/module-status';
import type { RaftStatus } from '@/common/fleet/raft-status';
import type { CallAgent } from './local-client';

export type ModuleClient = ReturnType<typeof createModuleClient>;

/** The optional modules, as commands call them. Every call may throw {AppError}. */
export function createModuleClient(call: CallAgent) {
  const timeoutMs = 60_000;
  const get = <Response>(path: string) => call<Response>({ method: 'GET', path, timeoutMs });
  const post = <Response>(path: string, body: unknown) =>
    call<Response>({ method: 'POST', path, body: JSON.stringify(body), timeoutMs });
  return {
    status: () => get<ModuleStatus[]>('/v1/modules'),
    callExecutor: (nodeId: string, body: ExecCall) => post<unknown>(`/v1/exec/${nodeId}`, body),
    raft: () => get<RaftStatus>('/v1/raft'),
    bootstrapRaft: (voters: readonly string[]) => post<null>('/v1/raft/bootstrap', { voters }),
    recoverRaft: () => post<null>('/v1/raft/recover', {}),
    changeVoter(change: 'add' | 'remove', node: string) {
      const path = `/v1/raft/voters/${encodeURIComponent(node)}`;
      return call<null>({ method: change === 'add' ? 'PUT' : 'DELETE', path, timeoutMs });
    },
    lock: (request: LockRequest) => post<LockResult>('/v1/locks', request),
    publishPack: (request: Publication) => post<null>('/v1/pack-sync/publish', request),
    fetchPacks: (node: string) =>
      post<string[]>(`/v1/pack-sync/fetch/${encodeURIComponent(node)}`, {}),
    dnsNames: () => get<DnsName[]>('/v1/dns'),
  };
}

import type { AlertStatus } from '@/agent/alerting/fallback/fallback-alerting';
import type { KvStatus } from '@/agent/cluster/kv/key-values';
import type { SampleStoreStatus } from '@/agent/metrics/sample-store';
import type { NodeGroups } from '@/agent/monitoring/detection/node-groups';
import type { HeapUsage } from '@/agent/platform/process-meter';
import type { AgentDeps } from '@/agent/runtime/agent-deps';
import type { Crash } from '@/agent/runtime/crash-log';
import type { UplinkStatus } from '@/agent/uplink/uplink-status';
import { COMMIT } from '@/common/base/commit';
import type { CollectorState } from '@/common/fleet/collector';

export interface AgentFacts
  extends Pick<AgentInfo, 'name' | 'startedMs' | 'collectors' | 'alerts' | 'kv'> {
  readonly groups: NodeGroups;
}

/** The agent's status for local clients. */
export function agentInfo(deps: AgentDeps, { groups, ...facts }: AgentFacts): AgentInfo {
  const { config, host, uplink, version, process, store } = deps;
  return {
    ...facts,
    version,
    commit: COMMIT,
    nodeId: uplink.nodeId,
    publicKey: Buffer.from(uplink.publicKey).toString('base64'),
    hostname: host.hostname,
    groups: groups.all(),
    pid: process.pid,
    ...(host.isContainerAgent && { isContainerAgent: true }),
    dataDirectory: config.dataDirectory,
    uplink: uplink.status(),
    store: store?.status() ?? null,
    rssBytes: process.rssBytes(),
    heap: process.heap?.(),
    cpuMs: process.cpuMs(),
    crashes: deps.crashLog?.recent() ?? [],
  };
}

export interface AgentInfo {
  readonly version: string;
  readonly commit: string;
  readonly nodeId: string;
  /** Raw Ed25519, base64. */
  readonly publicKey: string;
  readonly hostname: string;
  /** The display name set in the UI or the configuration, otherwise the host name. */
  readonly name: string;
  readonly groups: readonly string[];
  readonly pid: number;
  /** Present if the agent monitors this host from a container. */
  readonly isContainerAgent?: boolean;
  readonly startedMs: number;
  readonly dataDirectory: string;
  readonly uplink: UplinkStatus;
  /** The local sample store; null if there is none. */
  readonly store: SampleStoreStatus | null;
  /** The key-value store of its zone. */
  readonly kv: KvStatus;
  readonly alerts: AlertStatus;
  readonly collectors: Readonly<Record<CollectorState, number>>;
  readonly rssBytes: number;
  /** Absent for agents before version 0.5.0. */
  readonly heap?: HeapUsage | undefined;
  /** CPU time since the start. */
  readonly cpuMs: number;
  /** Recent crashes, newest first. Absent for agents before version 0.5.0. */
  readonly crashes?: readonly Crash[];
}

import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import type { AgentRequest } from './agent-request';

/** What an agent supports beyond release 1, with the name that messages use. */
export const CAPABILITIES = {
  'check-overrides': 'check overrides',
  monitors: 'monitors',
  'probe-definitions': 'TLS monitors, authentication and other monitor options',
  'extended-probes': 'JSONPath, HTTP server names and timeouts over 10 s',
  'service-probes': 'probes of services',
  'declared-rules': 'overriding removals of access, references in commands and binary secrets',
  exec: 'remote commands and logs',
  patching: 'patch runs',
  'patch-restart': 'finding and restarting services that use replaced files',
  modules: 'modules',
  devices: 'SNMP devices',
  'device-overrides': 'SNMPv1 and thresholds for single devices',
  'check-items': 'check items',
  watches: 'log alerts and "must be running" checks',
  'log-globs': 'log alerts with a wildcard or allow_truncation',
  'container-watches': 'log alerts on containers, and containers of other engines',
  'node-parameters': 'stored secrets, and parameters for groups and nodes',
  'fix-rule': 'fixing a single rule',
  rotas: 'rotas in fallback alerting',
  'agent-problems': 'alerts on pack files that do not load',
  'restricted-previews': 'previews for a token with the scope rules:preview',
  'pack-impact': 'finding the nodes that a change affects',
  'renumbered-rollouts': 'receiving other edits as a canary of a rollout',
  'ordered-rules': 'keys of rules, generators and parameters that are newer than version 0.3.0',
  'independent-steps':
    'keep_on_failure, keep_on_disconnect, independent and restarts in rules and generators',
  'connection-samples': 'finding the clients of services',
  'zone-nodes': 'waiting for the key-value data of offline nodes',
  'zone-modules': 'the DNS and Raft switches of zones',
  'enrolled-members': 'enrolled_members in templates, and dropping revoked nodes',
} as const;

export type Capability = keyof typeof CAPABILITIES;

/** Unknown names are accepted, so a new capability needs no new protocol version. */
export const capabilityList = z.array(machineText(64, 1)).max(256);

/** The first protocol version in which agents announce their commit and capabilities. */
export const CAPABILITIES_PROTOCOL = 10;

export const REQUEST_CAPABILITIES: Partial<Record<AgentRequest['ask'], Capability>> = {
  probe: 'monitors',
  'poll-device': 'devices',
  'forget-item': 'check-items',
  'fix-rule': 'fix-rule',
  'sample-connections': 'connection-samples',
  'pack-impact': 'pack-impact',
  'preview-restricted': 'restricted-previews',
  'recheck-rules': 'ordered-rules',
  exec: 'exec',
  'patch-status': 'patching',
  'sync-generators': 'patching',
  'sync-revocation': 'enrolled-members',
  'leave-cluster': 'enrolled-members',
  modules: 'modules',
};

interface AgentBuild {
  readonly commit: string;
  readonly capabilities: readonly Capability[];
}

/** Both releases of version 0.1.0 announce nothing, but they differ in their protocol. */
const RELEASES: ReadonlyMap<number, AgentBuild> = new Map([
  [8, { commit: 'eaac8416', capabilities: [] }],
  [9, { commit: '0e43cffc', capabilities: ['check-overrides', 'monitors', 'exec', 'modules'] }],
]);

export function inferredBuild(protocol: number): AgentBuild {
  return RELEASES.get(protocol) ?? { commit: '', capabilities: [] };
}

/** @param announced null if the node has not connected since the server began to record this */
export function lacks(announced: readonly string[] | null, capability: Capability): boolean {
  return announced !== null && !announced.includes(capability);
}

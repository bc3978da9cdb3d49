import { z } from 'zod';
import { countsOf } from '@/common/base/check-counts';
import { MEMBER_STATES } from '@/common/fleet/member';
import {
  ADMISSIONS,
  NODE_STATES,
  type NodeDetail,
  type NodeRow,
  type NodeSigns,
} from '@/common/fleet/node';
import { capabilityList } from '@/common/protocol/capabilities';
import type { NodeModel } from '@/server/db/generated/models';
import { duplicateIdentitiesOf, duplicateView } from './duplicate-identities';

const ROW_COLUMNS = [
  ...(['id', 'name', 'hostname', 'groups', 'memberOf', 'os', 'agentVersion'] as const),
  ...(['agentCommit', 'admission', 'lastReportAt', 'peerState', 'peerConfirmedAt'] as const),
  ...(['collectorsFailing', 'checkCounts', 'clockSkewMs', 'uptimeSeconds', 'deviceState'] as const),
  ...(['cpuPercent', 'cpuCount', 'load1', 'memoryPercent', 'memoryTotalBytes'] as const),
  ...(['diskPercent', 'diskTotalBytes', 'diskUsedBytes', 'diskMount'] as const),
];

/** The columns that `nodeRow` needs, less than half of the row. */
export const ROW_SQL = `${ROW_COLUMNS.map((name) => `"${name}"`).join(', ')},
  jsonb_path_query_array(memberships, '$[*] ? (@.source == "configured")') AS memberships`;
export type StoredRow = Pick<NodeModel, (typeof ROW_COLUMNS)[number] | 'memberships'>;

const memberships = z.array(z.object({ group: z.string(), source: z.string() })).catch([]);

/** Converts a stored row for the node table and fleet overview. */
export function nodeRow(node: StoredRow): Unmarked<NodeRow> {
  const configuredGroups = memberships
    .parse(node.memberships)
    .flatMap(({ group, source }) => (source === 'configured' ? [group] : []))
    .sort();
  return {
    id: node.id,
    ...statusFieldsOf(node),
    name: node.name,
    hostname: node.hostname,
    groups: node.groups,
    ...(configuredGroups.length > 0 && { configuredGroups }),
    memberOf: node.memberOf,
    os: node.os,
    agentVersion: node.agentVersion,
    agentCommit: node.agentCommit,
    collectorsFailing: node.collectorsFailing,
    checks: countsOf(node.checkCounts),
    clockSkewMs: node.clockSkewMs,
    vitals: {
      cpuPercent: node.cpuPercent,
      memoryPercent: node.memoryPercent,
      memoryTotalBytes: node.memoryTotalBytes,
      diskPercent: node.diskPercent,
      diskTotalBytes: node.diskTotalBytes,
      diskUsedBytes: node.diskUsedBytes,
      diskMount: node.diskMount,
      load1: node.load1,
      cpuCount: node.cpuCount,
      uptimeSeconds: node.uptimeSeconds,
    },
  };
}

/** The fields from which pages derive a node's status. */
export function statusFieldsOf({
  admission,
  lastReportAt,
  peerState,
  peerConfirmedAt,
  deviceState,
}: StoredStatusFields): NodeSigns {
  const state = MEMBER_STATES.find((one) => one === peerState);
  const confirmedMs = peerConfirmedAt?.getTime() ?? null;
  return {
    admission: ADMISSIONS.find((one) => one === admission) ?? 'revoked',
    lastReportMs: lastReportAt?.getTime() ?? null,
    peers: state === undefined ? null : { state, confirmedMs },
    ...(deviceState !== null && {
      deviceState: NODE_STATES.find((one) => one === deviceState) ?? 'stale',
    }),
  };
}

/** See `signColumns`. */
export type StoredStatusFields = Pick<
  NodeModel,
  'admission' | 'lastReportAt' | 'peerState' | 'peerConfirmedAt' | 'deviceState'
>;

/** Data from related rows. */
export interface NodeSurroundings {
  /** The note of the token that it was enrolled with. */
  readonly enrolledBy: string;
  /** The name of its relay; empty if the relay is not a node of this server. */
  readonly relayName: string;
}

const ALONE: NodeSurroundings = { enrolledBy: '', relayName: '' };

export function nodeDetail(
  node: NodeModel,
  { enrolledBy, relayName }: NodeSurroundings = ALONE,
): Unmarked<NodeDetail> {
  return {
    ...nodeRow(node),
    displayName: node.displayName,
    owner: node.owner,
    note: node.note,
    capabilities: capabilityList.safeParse(node.capabilities).data ?? null,
    kernel: node.kernel,
    architecture: node.architecture,
    addresses: node.addresses,
    enrolledMs: node.enrolledAt.getTime(),
    collectorIntervalsMs: intervalsOf(node),
    desiredRevision: node.desiredRevision,
    appliedRevision: node.appliedRevision,
    admissionReason: node.admissionReason,
    zone: node.zone,
    lastAddress: node.lastAddress,
    through: node.through === '' ? null : { nodeId: node.through, name: relayName || node.through },
    machineId: node.machineId,
    bootId: node.bootId,
    claimants: duplicateIdentitiesOf(node.claimants).map(duplicateView),
    enrolledBy,
    keyRotation: node.rotateKeyAsked || node.nextPublicKey !== null ? 'asked' : 'none',
  };
}

/** Parses the JSON column, ignoring invalid content. */
export function intervalsOf(node: Pick<NodeModel, 'collectorIntervals'>): Record<string, number> {
  const stored = node.collectorIntervals;
  if (typeof stored !== 'object' || stored === null || Array.isArray(stored)) return {};
  const numbers = Object.entries(stored).filter(([, value]) => typeof value === 'number');
  return Object.fromEntries(numbers) as Record<string, number>;
}

/** A row without the fields that come from other tables. */
export type Unmarked<Row extends NodeRow> = Omit<
  Row,
  'health' | 'maintenance' | 'collectorsUnconfigured' | 'serverAlert' | 'unreachableBehind'
>;

import { formatPlural } from '@/common/base/format';
import type {
  ExceptionReason,
  RaftClusterState,
  SwitchException,
  ZoneModule,
  ZoneRow,
} from '@/common/fleet/zone';
import type { GossipText } from './prepare-zones';

const WAITING: Partial<Record<RaftClusterState, GossipText>> = {
  'awaiting-nodes': {
    kind: 'pending',
    word: 'Waiting for nodes',
    note: 'Raft starts when every node of the zone has confirmed that it is not in a Raft cluster already. Start or remove offline nodes, and upgrade old agents.',
  },
  'too-few-nodes': {
    kind: 'warning',
    word: 'Needs 3 nodes',
    note: 'Raft starts when three nodes of the zone run both gossip and Raft.',
  },
  creating: { kind: 'pending', word: 'Creating cluster', note: '' },
  lost: {
    kind: 'critical',
    word: 'Cluster lost',
    note: 'No node of this zone has the Raft log. Move the voters back, or run "opsbro raft bootstrap" once they are gone for good.',
  },
};

/** The status of a zone's DNS or Raft switch. */
export function moduleText(zone: ZoneRow, module: ZoneModule): GossipText {
  const { running, exceptions } = zone.switches[module];
  if (!(module === 'dns' ? zone.hasDns : zone.hasRaft)) {
    return { kind: 'revoked', word: 'Off', note: '' };
  }
  if (!zone.hasGossip && zone.switches.gossip.running === 0) {
    return { kind: 'warning', word: 'Needs gossip', note: 'Enable gossip in this zone.' };
  }
  const waiting = module === 'raft' ? WAITING[zone.raftCluster] : undefined;
  const isDegraded = exceptions.some(({ reason }) => reason === 'failed' || reason === 'too-old');
  const note = `Running on ${formatPlural(running, 'node')}`;
  return waiting ?? { kind: isDegraded ? 'warning' : 'ok', word: 'On', note };
}

const REASONS: Readonly<Record<ExceptionReason, string>> = {
  failed: 'Failed',
  'too-old': 'Agent too old',
  'host-off': 'Disabled on the host',
  'host-on': 'Enabled on the host',
  'other-zone': 'In another zone',
  offline: 'Offline',
  pending: 'Not applied yet',
};

/** Names the nodes that do not follow a switch. Nodes with the same error share it. */
export function exceptionText({ reason, count, nodes }: SwitchException): string {
  const groups = [...new Set(nodes.map(({ error }) => error))].map((error) => {
    const names = nodes.filter((node) => node.error === error).map(({ name }) => name);
    return `${names.join(', ')}${error === '' ? '' : ` (${error})`}`;
  });
  const others = count > nodes.length ? ` and ${count - nodes.length} more` : '';
  return `${REASONS[reason]}: ${groups.join('; ')}${others}`;
}

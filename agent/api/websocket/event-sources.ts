import type { Cluster } from '@/agent/cluster/cluster';
import type { KeyValues } from '@/agent/cluster/kv/key-values';
import { originalNode } from '@/agent/cluster/original-node';
import type { AgentEvents } from '@/agent/platform/agent-events';
import type { Cancel } from '@/common/base/clock';
import type { MemberChange } from '@/common/fleet/member';
import type { CheckHistoryEntry, CheckReport } from '@/common/monitoring/check-report';
import type { GroupChange } from '@/common/monitoring/detection';

export const CHANNELS = ['gossip', 'event', 'group', 'check', 'kv'] as const;
export type Channel = (typeof CHANNELS)[number];

export interface EventSources {
  readonly cluster: Pick<Cluster, 'membership' | 'onChange' | 'onEvent'>;
  readonly keyValues: Pick<KeyValues, 'onChange'>;
  readonly bus: AgentEvents;
}

/** Converts the agent's events to stream payloads until it is cancelled. */
export function subscribe(
  { cluster, keyValues, bus }: EventSources,
  publish: (channel: Channel, payload: object) => void,
): Cancel {
  const onMember = ({ id, change, detail }: MemberChange) => {
    const member = cluster.membership?.find(id);
    if (member === undefined) return;
    const node = originalNode(member);
    publish('gossip', { ...node, type: `gossip::${node.state}`, change, detail });
  };
  const onGroup = (change: GroupChange) => publish('group', change);
  const onCheck = (report: CheckReport, changes: readonly CheckHistoryEntry[]) => {
    const { id, state, output, sinceMs, isFlapping } = report;
    if (changes.length > 0) publish('check', { id, state, output, sinceMs, isFlapping });
  };
  bus.on('groupChanged', onGroup).on('checkChanged', onCheck);
  const cancels = [
    cluster.onChange(onMember),
    cluster.onEvent((event) => publish('event', event)),
    keyValues.onChange(({ key, version, writer, signed: { value } }) =>
      publish('kv', { type: value === null ? 'delete' : 'put', key, value, version, writer }),
    ),
  ];
  return () => {
    bus.off('groupChanged', onGroup).off('checkChanged', onCheck);
    for (const cancel of cancels) cancel();
  };
}

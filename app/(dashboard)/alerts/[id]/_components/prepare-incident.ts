import type { DeliveryRow, IncidentEvent, IncidentMember } from '@/common/alerting/incident';

/** A member that is a check of a node of ours. */
export interface CheckMember extends IncidentMember {
  readonly nodeId: string;
  readonly check: string;
}

/** Whose reason is shown: the one that was asked for, else the worst that is open. */
export function explainedMember(
  members: readonly IncidentMember[],
  wanted: string | null,
): CheckMember | undefined {
  const checks = members.filter(isCheck);
  return checks.find(({ key }) => key === wanted) ?? checks[0];
}

export function isCheck(member: IncidentMember): member is CheckMember {
  return member.kind === 'check' && member.nodeId !== null && member.check !== null;
}

export type TimelineLine =
  | { readonly is: 'event'; readonly atMs: number; readonly event: IncidentEvent }
  | { readonly is: 'delivery'; readonly atMs: number; readonly delivery: DeliveryRow };

/**
 * What happened and who was told, the newest first. Of what was told the messages themselves say more;
 * where they are no longer kept, the event stays.
 */
export function timelineOf(
  events: readonly IncidentEvent[],
  deliveries: readonly DeliveryRow[],
): readonly TimelineLine[] {
  const keptMs = Math.min(...deliveries.map(({ createdMs }) => createdMs));
  const lines: TimelineLine[] = [
    ...deliveries.map((delivery) => {
      return { is: 'delivery', atMs: delivery.createdMs, delivery } as const;
    }),
    ...events
      .filter(({ kind, atMs }) => kind !== 'told' || atMs < keptMs)
      .map((event) => ({ is: 'event', atMs: event.atMs, event }) as const),
  ];
  return lines.sort((one, other) => other.atMs - one.atMs);
}

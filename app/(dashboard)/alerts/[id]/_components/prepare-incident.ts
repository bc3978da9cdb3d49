import type { DeliveryRow, IncidentEvent, IncidentMember } from '@/common/alerting/incident';

/** An incident member that is a check on a managed node. */
export interface CheckMember extends IncidentMember {
  readonly nodeId: string;
  readonly check: string;
}

/** The member to explain: the selected one, or else the most severe open one. */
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
 * Events and notifications, newest first. Delivery records are more detailed, so they replace
 * notification events for as long as they are retained.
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

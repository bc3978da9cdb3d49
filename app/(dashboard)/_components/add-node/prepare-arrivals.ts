import type { EnrolmentNews } from '@/common/fleet/enrolment';

/** Enrolment status of a host that used a token. */
export interface Arrival extends Pick<EnrolmentNews, 'nodeId' | 'name'> {
  readonly kind: 'enrolled' | 'pending' | 'quarantined' | 'refused';
}

type ArrivalEvent = Pick<EnrolmentNews, 'kind' | 'nodeId' | 'name'>;

/** The latest status of each host, in order of arrival. */
export function arrivalsWith(known: readonly Arrival[], event: ArrivalEvent): readonly Arrival[] {
  const { nodeId, name } = event;
  if (event.kind === 'removed') return known.filter((one) => one.nodeId !== nodeId);
  const kind = ARRIVALS[event.kind];
  if (kind === undefined) return known;
  const arrival = { kind, nodeId, name };
  return known.some((one) => one.nodeId === nodeId)
    ? known.map((one) => (one.nodeId === nodeId ? arrival : one))
    : [...known, arrival];
}

/** Omits events that do not affect admission. */
const ARRIVALS: Readonly<Partial<Record<EnrolmentNews['kind'], Arrival['kind']>>> = {
  enrolled: 'enrolled',
  pending: 'pending',
  quarantined: 'quarantined',
  refused: 'refused',
  settled: 'enrolled',
  revoked: 'refused',
};

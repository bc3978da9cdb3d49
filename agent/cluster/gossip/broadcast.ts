import type { Broadcast, MemberStatus } from './message';

export type MetadataBroadcast = Extract<Broadcast, { readonly kind: 'alive' }>;
export type LeftBroadcast = Extract<Broadcast, { readonly kind: 'left' }>;
export type SuspectBroadcast = Extract<Broadcast, { readonly kind: 'accused' }>;
export type EventBroadcast = Extract<Broadcast, { readonly kind: 'event' }>;

/** A broadcast's subject. A later broadcast with the same key replaces it. */
export function broadcastKey(broadcast: Broadcast): string {
  switch (broadcast.kind) {
    case 'alive':
      return broadcast.metadata.id;
    case 'left':
      return broadcast.id;
    case 'accused':
      return suspectKey(broadcast.report.subject, broadcast.report.accuser);
    case 'event':
      return `${broadcast.event.from} ${broadcast.event.id}`;
  }
}

/** The member that a broadcast is about. */
export function subjectOf(broadcast: Broadcast): string {
  switch (broadcast.kind) {
    case 'alive':
      return broadcast.metadata.id;
    case 'left':
      return broadcast.id;
    case 'accused':
      return broadcast.report.subject;
    case 'event':
      return broadcast.event.from;
  }
}

export function suspectKey(subject: string, reporter: string): string {
  return `${subject}<${reporter}`;
}

/**
 * Orders metadata by key lineage length, which silences a replaced key, then incarnation, then run.
 * Returns 0 if equal.
 */
export function compareMetadata(a: MetadataBroadcast, b: MetadataBroadcast): number {
  return (
    a.lineage.successions.length - b.lineage.successions.length ||
    a.metadata.incarnation - b.metadata.incarnation ||
    a.metadata.bootEpochMs - b.metadata.bootEpochMs
  );
}

/** @param state undefined for an unknown member */
export function isPresent(state: MemberStatus['state'] | undefined): boolean {
  return state === 'alive' || state === 'suspect';
}

/** Whether two runs of a member share an incarnation, which member lists cannot distinguish. */
export function isOfTwoRuns(
  { metadata: one }: MetadataBroadcast,
  { metadata: other }: MetadataBroadcast,
): boolean {
  return one.incarnation === other.incarnation && one.bootEpochMs !== other.bootEpochMs;
}

import type { Broadcast, MemberStatus } from './message';

export type MetadataBroadcast = Extract<Broadcast, { readonly kind: 'alive' }>;
export type LeftBroadcast = Extract<Broadcast, { readonly kind: 'left' }>;
export type SuspectBroadcast = Extract<Broadcast, { readonly kind: 'accused' }>;
export type EventBroadcast = Extract<Broadcast, { readonly kind: 'event' }>;

/** A broadcast's subject. A later broadcast with the same key replaces it. */
export function broadcastKey(broadcast: Broadcast): string {
  switch (broadcast.kind) {
    case 'alive':
      return broadcast.card.id;
    case 'left':
      return broadcast.id;
    case 'accused':
      return suspectKey(broadcast.accusation.subject, broadcast.accusation.accuser);
    case 'event':
      return `${broadcast.event.from} ${broadcast.event.id}`;
  }
}

/** The member that a broadcast is about. */
export function subjectOf(broadcast: Broadcast): string {
  switch (broadcast.kind) {
    case 'alive':
      return broadcast.card.id;
    case 'left':
      return broadcast.id;
    case 'accused':
      return broadcast.accusation.subject;
    case 'event':
      return broadcast.event.from;
  }
}

export function suspectKey(subject: string, accuser: string): string {
  return `${subject}<${accuser}`;
}

/**
 * Orders metadata by key lineage length, which silences a replaced key, then incarnation, then run.
 * Returns 0 if equal.
 */
export function compareMetadata(a: MetadataBroadcast, b: MetadataBroadcast): number {
  return (
    a.lineage.successions.length - b.lineage.successions.length ||
    a.card.incarnation - b.card.incarnation ||
    a.card.bootEpochMs - b.card.bootEpochMs
  );
}

/** @param state undefined for an unknown member */
export function isPresent(state: MemberStatus['state'] | undefined): boolean {
  return state === 'alive' || state === 'suspect';
}

/** Whether two runs of a member share an incarnation, which member lists cannot distinguish. */
export function isOfTwoRuns(
  { card: one }: MetadataBroadcast,
  { card: other }: MetadataBroadcast,
): boolean {
  return one.incarnation === other.incarnation && one.bootEpochMs !== other.bootEpochMs;
}

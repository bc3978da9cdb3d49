import type { TimelineFilter, TimelineTopic } from '@/common/fleet/timeline';

/** Every topic but groups, of which each new node joins several. History has them all. */
export const OVERVIEW_TOPICS: TimelineTopic[] = [
  'state',
  'alert',
  'silence',
  'membership',
  'push',
  'rule',
  'generator',
  'host',
  'execution',
  'login',
];

/** A new relay or collector state needs no action. A collector that keeps failing alerts. */
export const OVERVIEW_EVENTS: Pick<TimelineFilter, 'topics' | 'exceptKinds'> = {
  topics: OVERVIEW_TOPICS,
  exceptKinds: ['member-changed', 'collector-state'],
};

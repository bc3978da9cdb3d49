import type { TimelineTopic } from '@/common/fleet/timeline';

/** Every topic but groups, of which each new node joins several. The Timeline page has them all. */
export const OVERVIEW_TOPICS: TimelineTopic[] = [
  'state',
  'alert',
  'silence',
  'membership',
  'push',
  'rule',
  'generator',
  'execution',
  'login',
];

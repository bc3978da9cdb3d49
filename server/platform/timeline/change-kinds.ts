import type { TimelineKind } from '@/common/fleet/timeline';

/** What may be the cause of something: not what is wrong itself. */
export const CHANGE_KINDS: readonly TimelineKind[] = [
  'agent-started',
  'agent-stopped',
  'clock-jumped',
  'configuration-pushed',
  'desired-state-applied',
  'fleet-paused',
  'fleet-resumed',
  'group-added',
  'group-removed',
  'member-changed',
  'member-died',
  'node-approved',
  'node-edited',
  'node-enrolled',
  'node-key-rotated',
  'node-removed',
  'server-key-rotated',
  'server-restored',
  'server-started',
  'silence-ended',
  'silence-started',
];

/** Whatever ran or wrote on a node. It may be the cause, or have run because of what is wrong. */
export const RUN_KINDS: readonly TimelineKind[] = ['execution', 'generator-wrote', 'rule-fixed'];

import type { TimelineKind } from '@/common/fleet/timeline';

/** Events that can cause problems, as opposed to the problems themselves. */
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
  'host-rebooted',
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

/** Executions and writes on a node, which may be the cause of a problem or a reaction to it. */
export const RUN_KINDS: readonly TimelineKind[] = ['execution', 'generator-wrote', 'rule-fixed'];

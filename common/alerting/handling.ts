import type { Handling } from '@/common/base/health';
import type { Suppression } from './engine/suppression';

/** By the cause of a suppression, or the kind of its silence. Other problems need attention. */
export const HANDLING_OF_HOLD: Partial<Record<Suppression['by'] | 'maintenance', Handling>> = {
  silence: 'silenced',
  maintenance: 'maintenance',
  unreachable: 'unreachable',
  'node-down': 'unreachable',
  'relays-down': 'unreachable',
  'node-returned': 'inhibited',
  dependency: 'inhibited',
  collector: 'inhibited',
};

/** The handling of an open incident. */
export function handlingOf(isAcknowledged: boolean, hold: Suppression | null): Handling | null {
  if (isAcknowledged) return 'acknowledged';
  return (hold && HANDLING_OF_HOLD[hold.by === 'silence' ? hold.kind : hold.by]) ?? null;
}

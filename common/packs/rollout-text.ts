import { formatDuration } from '@/common/base/duration';
import { formatPlural } from '@/common/base/format';
import { isOpen, type RolloutView } from './rollout';

const NAMES_MAX = 5;

/** What the nodes have confirmed, such as `1 of 4 nodes applied it`. */
export function confirmedText({ state, nodes, applied, fleet }: RolloutView): string {
  if (state !== 'undone') return `${applied} of ${formatPlural(fleet, 'node')} applied it`;
  const sent = nodes.filter(({ rollback }) => rollback !== null);
  if (sent.length === 0) return 'no node had received it';
  const total = formatPlural(sent.length, 'node');
  const names = sent.filter(({ rollback }) => rollback === 'unconfirmed').map(({ name }) => name);
  if (names.length === 0) return `${sent.length} of ${total} confirmed the rollback`;
  const listed = [...names.slice(0, NAMES_MAX), ...(names.length > NAMES_MAX ? ['…'] : [])];
  return `rollback not confirmed on ${names.length} of ${total} (${listed.join(', ')})`;
}

/** How far the current wave's hold has come; empty outside a wave. */
export function holdText({ state, wave, heldMs, plan, nodes }: RolloutView): string {
  if (!isOpen(state) || wave === 0) return '';
  const isHealthy = nodes.every(({ reason, newFailures }) => !reason && newFailures.length === 0);
  const time = `${formatDuration(heldMs)} of ${formatDuration(plan.holdMs)}`;
  return `${isHealthy ? 'healthy' : 'observed'} for ${time}`;
}

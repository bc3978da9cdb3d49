import type { Attention } from '@/common/fleet/node';

/** Gives an offline node the diagnosis of its alert, which found that only the agent has stopped. */
export function asAgentStopped(item: Attention): Attention {
  const isOffline = item.kind === 'node-down' || item.kind === 'node-stale';
  return isOffline ? { ...item, text: 'is not reporting: agent stopped' } : item;
}

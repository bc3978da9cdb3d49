import { HEALTH_STATES, type Health, needsAttention } from '@/common/base/health';

export type Mood = 'ok' | 'handled' | 'warning' | 'critical' | 'unknown';

/** The wall display's summary of the nodes and of everything else that is counted. */
export function moodOf(all: readonly Health[]): Mood {
  const states = all.filter(needsAttention).map(({ state }) => state);
  if (states.some((one) => one === 'no-data' || HEALTH_STATES[one].kind === 'critical'))
    return 'critical';
  if (states.length > 0) return 'warning';
  if (all.some(({ handling }) => handling !== null)) return 'handled';
  return all.some(({ state }) => state === 'healthy') ? 'ok' : 'unknown';
}

import { z } from 'zod';
import { alertMatcher } from '@/common/alerting/alert-matcher';
import type { Silence } from '@/common/alerting/silence';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';
import { NODE_SILENCE_MS_MAX } from '@/common/protocol/node-alerts';

export const LOCAL_SILENCES_MAX = 20;

/** A silence for exactly one whole node, created while no server was reachable. */
export const localSilence = z.object({
  id: machineText(64, 1),
  kind: z.enum(['silence', 'maintenance']),
  reason: machineText(512, 1),
  startsMs: moment,
  durationMs: z.number().int().min(60_000).max(NODE_SILENCE_MS_MAX),
});

export type LocalSilence = z.infer<typeof localSilence>;

export function endMsOf({ startsMs, durationMs }: LocalSilence): number {
  return startsMs + durationMs;
}

/** Converts to the notifier's format. */
export function silenceOf(
  { startsMs, ...own }: LocalSilence,
  node: { readonly id: string; readonly name: string },
): Silence {
  return {
    ...own,
    matcher: alertMatcher.parse({ nodeIds: [node.id] }),
    startsMs,
    ticket: '',
    recurrence: null,
    endsWhenWell: false,
    createdBy: node.name,
    createdMs: startsMs,
    endedMs: null,
  };
}

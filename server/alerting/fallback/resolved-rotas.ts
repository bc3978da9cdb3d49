import { type AlertRoute, type RouteStep, STEP_CHANNELS_MAX } from '@/common/alerting/alert-route';
import { onCallAt } from '@/common/alerting/engine/rota-calendar';
import { DAY_MS } from '@/common/base/duration';
import { isKnownTimeZone } from '@/common/base/time-zone';

/** A server outage of up to this long reaches the right channel, also across a handover. */
const AHEAD_MS = DAY_MS;

/** Routes for agents that do not know rotas: each becomes the channels on call in the next day. */
export function withResolvedRotas(
  routes: readonly AlertRoute[],
  availableIds: readonly string[],
  nowMs: number,
): AlertRoute[] {
  const resolved = ({ rota, ...step }: RouteStep): RouteStep => {
    if (rota === undefined || !isKnownTimeZone(rota.timeZone)) return step;
    const ids = new Set<string>();
    for (let atMs = nowMs; atMs <= nowMs + AHEAD_MS;) {
      const onCall = onCallAt(step.channelIds, rota, atMs, (id) => availableIds.includes(id));
      if (onCall.channelId !== undefined) ids.add(onCall.channelId);
      atMs = onCall.untilMs;
    }
    return ids.size === 0 ? step : { ...step, channelIds: [...ids].slice(0, STEP_CHANNELS_MAX) };
  };
  return routes.map((route) => ({ ...route, steps: route.steps.map(resolved) }));
}

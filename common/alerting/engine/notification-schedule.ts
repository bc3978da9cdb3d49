import type { Condition } from '../alert';
import type { AlertRoute } from '../alert-route';
import type { AlertSettings } from './alert-settings';
import { LOST_RESULTS_MS } from './lost-results';
import type { Duty } from './rota-calendar';
import { matcherOf, Routing } from './routing';
import type { SilenceSpan } from './silence-calendar';
import { SilenceWatch } from './silence-watch';

/** A period in which an alert would notify the same channels. */
export interface ScheduleSpan extends SilenceSpan {
  /** The names of the matching routes. */
  readonly routes: readonly string[];
  /** The earliest first. Empty if nobody is notified. */
  readonly recipients: readonly ScheduledChannel[];
  /** Why nobody is notified, or why a routed channel is not. */
  readonly notes: readonly string[];
  /** Nobody is notified because of a silence, which is deliberate. */
  readonly isSilenced: boolean;
}

export interface ScheduledChannel {
  readonly id: string;
  readonly name: string;
  /** The escalation delay, or how long results must be lost. */
  readonly afterMs: number;
  /** Null unless a rota selects the channel. */
  readonly duty: Duty | null;
}

/** Bounds the answer for a silence that recurs very often. */
const SPANS_MAX = 2_000;

/**
 * Asks the engine's router who would be notified of an alert, at each time that this can change.
 * @param names of all channels by ID, including disabled ones
 */
export function scheduleOf(
  condition: Condition,
  settings: Pick<AlertSettings, 'routes' | 'channels' | 'silences'>,
  names: ReadonlyMap<string, string>,
  period: SilenceSpan,
): readonly ScheduleSpan[] {
  // The hours of other routes change nothing, and reading them is slow.
  const routes = settings.routes.filter((route) => matcherOf(route)(condition, condition.severity));
  const routing = new Routing({ ...settings, routes });
  const silences = new SilenceWatch(settings.silences);
  const spans: ScheduleSpan[] = [];
  let lastText = '';
  for (let atMs = period.startMs; atMs < period.endMs && spans.length < SPANS_MAX;) {
    routing.refresh(atMs);
    silences.look(atMs);
    const silence = silences.matchingSilence(condition)?.silence;
    const outcome =
      silence === undefined
        ? outcomeOf(condition, routing, names)
        : { routes: [], recipients: [], notes: [`Silenced: ${silence.reason}`], isSilenced: true };
    const text = JSON.stringify(outcome);
    const startMs = (text === lastText ? spans.pop()?.startMs : undefined) ?? atMs;
    lastText = text;
    atMs = Math.min(routing.nextMs, silences.nextMs, period.endMs);
    spans.push({ startMs, endMs: atMs, ...outcome });
  }
  return spans;
}

function outcomeOf(
  condition: Condition,
  routing: Routing,
  names: ReadonlyMap<string, string>,
): Omit<ScheduleSpan, keyof SilenceSpan> {
  const routes = routing.routesOf(condition, condition.severity);
  const recipients = routing
    .recipientsOf(condition, condition.severity)
    .map(({ channelId: id, afterMs, duty, isForLostResults }) => ({
      id,
      name: names.get(id) ?? id,
      afterMs: Math.max(afterMs, isForLostResults ? LOST_RESULTS_MS : 0),
      duty,
    }))
    .sort((one, other) => one.afterMs - other.afterMs);
  const refusalOf = (id: string): string[] => {
    if (recipients.some((one) => one.id === id)) return [];
    const [name, terms] = [names.get(id), routing.termsOf(id)];
    if (name === undefined) return ['A channel no longer exists'];
    return [terms ? `${name} has the minimum severity ${terms.severity}` : `${name} is disabled`];
  };
  const hasChannel = [...names.keys()].some((id) => routing.termsOf(id) !== undefined);
  const noChannel = names.size === 0 ? 'No channel yet' : 'No channel is enabled';
  const notes = routes.flatMap((route) => notesOf(route, routing, refusalOf));
  return {
    routes: [...new Set(routes.map(({ name }) => name))],
    recipients,
    notes:
      routes.length === 0 ? [hasChannel ? 'No route matches' : noChannel] : [...new Set(notes)],
    isSilenced: false,
  };
}

function notesOf(
  route: AlertRoute,
  routing: Routing,
  refusalOf: (channelId: string) => readonly string[],
): readonly string[] {
  if (route.steps.length === 0) return [`“${route.name}” has no steps`];
  return routing.stepsOf(route).flatMap(({ channelIds, scheduledId }) => {
    if (channelIds.length === 0) return ['Every channel of the rota is disabled'];
    return [...(scheduledId === undefined ? [] : [scheduledId]), ...channelIds].flatMap(refusalOf);
  });
}

import type { Condition } from '../alert';
import type { AlertRoute } from '../alert-route';
import { hoursText } from '../route-hours';
import type { SilenceEdit } from '../silence';
import type { AlertSettings } from './alert-settings';
import { clausesOf, compileMatcher } from './matcher';
import { Routing } from './routing';
import { readCalendar, type SilenceSpan } from './silence-calendar';
import { SilenceWatch } from './silence-watch';

/** The recipients of a hypothetical alert. */
export interface Audience {
  /** The evaluated routes, in order. */
  readonly routes: readonly EvaluatedRoute[];
  /** The earliest first. */
  readonly channels: readonly NotifiedRecipient[];
  /** Routed channels that filter out the alert. */
  readonly refusingIds: readonly string[];
  /** Silences that would currently suppress part of the alert. */
  readonly silenceIds: readonly string[];
}

export interface EvaluatedRoute {
  readonly name: string;
  /** Descriptions of its matchers; empty if it matches everything. */
  readonly takes: readonly string[];
  /** The matcher that failed; null if the route matches. */
  readonly misses: string | null;
}

export interface NotifiedRecipient {
  readonly channelId: string;
  readonly afterMs: number;
  /** Name of the route that selects the channel. */
  readonly route: string;
}

/**
 * Previews the recipients and reasons for the route form.
 * @param conditions the grouped problems, most severe first
 */
export function audienceOf(
  conditions: readonly Condition[],
  settings: AlertSettings,
  nowMs: number,
): Audience {
  const routing = new Routing(settings);
  routing.refresh(nowMs);
  const silences = new SilenceWatch(settings.silences);
  silences.look(nowMs);
  const matched = new Set(conditions.flatMap((one) => routing.routesOf(one, one.severity)));
  const seats = conditions.flatMap((one) => routing.recipientsOf(one, one.severity));
  const channels = seats
    .map(({ channelId, afterMs, route }) => ({ channelId, afterMs, route: route.name }))
    .sort((one, other) => one.afterMs - other.afterMs);
  const notifiedIds = channels.map(({ channelId }) => channelId);
  const wantedIds = [...matched].flatMap((route) =>
    routing.stepsOf(route).flatMap((step) => step.channelIds),
  );
  return {
    routes: evaluatedRoutes(conditions, settings.routes, matched),
    channels: channels.filter(({ channelId }, at) => notifiedIds.indexOf(channelId) === at),
    refusingIds: [...new Set(wantedIds)].filter((id) => !notifiedIds.includes(id)),
    silenceIds: [
      ...new Set(conditions.flatMap((one) => silences.matchingSilence(one)?.silence.id ?? [])),
    ],
  };
}

/** The evaluated routes, up to the deciding one. */
function evaluatedRoutes(
  [worst]: readonly Condition[],
  routes: readonly AlertRoute[],
  matched: ReadonlySet<AlertRoute>,
): readonly EvaluatedRoute[] {
  const end = routes.findLastIndex((route) => matched.has(route));
  const asked = end < 0 || routes[end]?.goesOn ? routes : routes.slice(0, end + 1);
  return asked.map((route) => {
    const clauses = clausesOf(route.matcher);
    const missing = clauses.find(
      ({ matches }) => worst !== undefined && !matches(worst, worst.severity),
    );
    const hours = route.hours === null ? [] : [hoursText(route.hours)];
    return {
      name: route.name,
      takes: [...clauses.map(({ text }) => text), ...hours],
      misses: matched.has(route) ? null : (missing?.text ?? hours[0] ?? ''),
    };
  });
}

/** The effect of a proposed silence. */
export interface SilencePreview {
  /** The given conditions that match, regardless of schedule. */
  readonly held: readonly Condition[];
  /** Active windows, earliest first. */
  readonly spans: readonly SilenceSpan[];
}

/**
 * Previews which conditions a silence would suppress, and when.
 * @throws {ExpressionError | AppError} for an invalid group set, rule or time zone
 */
export function previewSilence(
  edit: SilenceEdit,
  conditions: readonly Condition[],
  nowMs: number,
  spansMax = 5,
): SilencePreview {
  const matches = compileMatcher(edit.matcher);
  const calendar = readCalendar(edit);
  const spans: SilenceSpan[] = [];
  for (let span = calendar.next(nowMs); span !== null && spans.length < spansMax;) {
    spans.push(span);
    span = calendar.next(span.endMs);
  }
  return { held: conditions.filter((one) => matches(one, one.severity)), spans };
}

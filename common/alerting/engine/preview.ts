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
  /** To which its routes lead, but which do not take it. */
  readonly refusingIds: readonly string[];
  /** Silences that would hold back some of it now. */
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
  routing.look(nowMs);
  const silences = new SilenceWatch(settings.silences);
  silences.look(nowMs);
  const taken = new Set(conditions.flatMap((one) => routing.routesOf(one, one.severity)));
  const seats = conditions.flatMap((one) => routing.seatsOf(one, one.severity));
  const channels = seats
    .map(({ channelId, afterMs, route }) => ({ channelId, afterMs, route: route.name }))
    .sort((one, other) => one.afterMs - other.afterMs);
  const notifiedIds = channels.map(({ channelId }) => channelId);
  const wantedIds = [...taken].flatMap(({ steps }) => steps.flatMap((step) => step.channelIds));
  return {
    routes: askedRoutes(conditions, settings.routes, taken),
    channels: channels.filter(({ channelId }, at) => notifiedIds.indexOf(channelId) === at),
    refusingIds: [...new Set(wantedIds)].filter((id) => !notifiedIds.includes(id)),
    silenceIds: [...new Set(conditions.flatMap((one) => silences.holding(one)?.silence.id ?? []))],
  };
}

/** Up to the last one that decides. */
function askedRoutes(
  [worst]: readonly Condition[],
  routes: readonly AlertRoute[],
  taken: ReadonlySet<AlertRoute>,
): readonly EvaluatedRoute[] {
  const end = routes.findLastIndex((route) => taken.has(route));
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
      misses: taken.has(route) ? null : (missing?.text ?? hours[0] ?? ''),
    };
  });
}

/** The effect of a proposed silence. */
export interface SilencePreview {
  /** Of those that were asked about, whatever time it is. */
  readonly held: readonly Condition[];
  /** The times at which it holds, the next ones first. */
  readonly spans: readonly SilenceSpan[];
}

/**
 * "Which of these would this silence hold back, and when?"
 * @throws {ExpressionError | AppError} for a group set, rule or time zone that cannot be read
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
  for (let span = calendar.next(nowMs); span !== null && spans.length < spansMax; ) {
    spans.push(span);
    span = calendar.next(span.endMs);
  }
  return { held: conditions.filter((one) => matches(one, one.severity)), spans };
}

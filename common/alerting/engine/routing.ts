import { type Condition, isWorse, type Severity } from '../alert';
import type { AlertRoute } from '../alert-route';
import type { AlertSettings, DeliveryTerms } from './alert-settings';
import { hasLostResults } from './lost-results';
import { compileMatcher, type Matches } from './matcher';
import { type RouteShift, shiftOf } from './route-calendar';

/** A channel to notify, with its delay and intervals. */
export interface Recipient {
  readonly channelId: string;
  readonly afterMs: number;
  readonly route: AlertRoute;
  /** When it became a recipient, by the hours of its route or an earlier one; 0 for always. */
  readonly sinceMs: number;
  /** The channel accepts this unknown result only once it has lasted. */
  readonly isForLostResults: boolean;
}

interface Watched {
  readonly route: AlertRoute;
  readonly matches: Matches;
  shift: RouteShift;
}

/** A matching route and when it took effect. */
type MatchedRoute = Pick<Recipient, 'route' | 'sinceMs'>;

/** Resolves recipients. Routes with active hours are skipped until the time is set. */
export class Routing {
  readonly #routes: readonly Watched[];
  readonly #channels: AlertSettings['channels'];
  /** Alerts that match the same routes share a recipient list. */
  readonly #seats = new Map<string, readonly Recipient[]>();
  #lookedMs = Number.POSITIVE_INFINITY;
  /** When any route's hours next begin or end. */
  nextMs = Number.POSITIVE_INFINITY;

  constructor({ routes, channels }: Pick<AlertSettings, 'routes' | 'channels'>) {
    this.#routes = routes.map((route) => {
      const shift = { ...ALWAYS, isAsked: route.hours === null };
      return { route, matches: matcherOf(route), shift };
    });
    this.#channels = channels;
  }

  /** Updates the active routes. */
  refresh(nowMs: number): void {
    if (nowMs >= this.#lookedMs && nowMs < this.nextMs) return;
    this.#lookedMs = nowMs;
    this.nextMs = Number.POSITIVE_INFINITY;
    this.#seats.clear();
    for (const watched of this.#routes) {
      watched.shift = routeShift(watched.route, nowMs);
      this.nextMs = Math.min(this.nextMs, watched.shift.untilMs);
    }
  }

  /** A channel's delivery rules; undefined for an unknown channel. */
  termsOf(channelId: string): DeliveryTerms | undefined {
    return Object.hasOwn(this.#channels, channelId) ? this.#channels[channelId] : undefined;
  }

  /** The first matching route, and later matches if it is set to continue. */
  routesOf(condition: Condition, severity: Severity | 'ok'): readonly AlertRoute[] {
    return this.#matched(condition, severity).map(({ route }) => route);
  }

  /** Whether a route would match at another time. */
  hasLater(condition: Condition, severity: Severity | 'ok'): boolean {
    return this.#routes.some(
      ({ shift, matches }) => !shift.isAsked && matches(condition, severity),
    );
  }

  /**
   * Whether the channel's only route for this alert is inactive now, or is shadowed by another
   * timed route.
   */
  isOff(channelId: string, condition: Condition, notified: Severity | 'ok'): boolean {
    let isMatched = false;
    const isLeading = ({ route, shift, matches }: Watched) => {
      if (!matches(condition, notified)) return false;
      const isPassedOver = isMatched || !shift.isAsked;
      isMatched ||= route.hours !== null && shift.isAsked && !route.goesOn;
      return isPassedOver && route.steps.some(({ channelIds }) => channelIds.includes(channelId));
    };
    if (!this.#routes.some(isLeading)) return false;
    return [notified, condition.severity].every(
      (severity) =>
        !this.recipientsOf(condition, severity).some((seat) => seat.channelId === channelId),
    );
  }

  /** Each channel once, with its shortest delay. */
  recipientsOf(condition: Condition, severity: Severity | 'ok'): readonly Recipient[] {
    const routes = this.#matched(condition, severity);
    const places = routes.map(({ route, sinceMs }) => `${this.#placeOf(route)}/${sinceMs}`);
    const isLost = severity === 'unknown' && hasLostResults({ ...condition, severity });
    const key = `${severity} ${isLost} ${places.join(' ')}`;
    const known = this.#seats.get(key);
    if (known !== undefined) return known;
    const seats = this.#takeSeats(routes, severity, isLost);
    this.#seats.set(key, seats);
    return seats;
  }

  #matched(condition: Condition, severity: Severity | 'ok'): readonly MatchedRoute[] {
    const matched: MatchedRoute[] = [];
    let sinceMs = 0;
    for (const { route, matches, shift } of this.#routes) {
      if (!matches(condition, severity)) continue;
      if (shift.isAsked) matched.push({ route, sinceMs: Math.max(sinceMs, shift.sinceMs) });
      if (route.goesOn) continue;
      if (shift.isAsked) break;
      // This route took precedence until then.
      sinceMs = Math.max(sinceMs, shift.sinceMs);
    }
    return matched;
  }

  #placeOf(route: AlertRoute): number {
    return this.#routes.findIndex((one) => one.route === route);
  }

  #takeSeats(
    routes: readonly MatchedRoute[],
    severity: Severity | 'ok',
    isLost: boolean,
  ): readonly Recipient[] {
    const seats = routes
      .flatMap(({ route, sinceMs }) =>
        route.steps.flatMap(({ afterMs, channelIds }) =>
          channelIds.map((channelId) => ({ channelId, afterMs, route, sinceMs })),
        ),
      )
      .filter(({ channelId }) => this.#takes(channelId, isLost ? 'warning' : severity))
      .map((seat) => ({ ...seat, isForLostResults: !this.#takes(seat.channelId, severity) }))
      .sort((one, other) => one.afterMs - other.afterMs);
    return seats.filter(
      ({ channelId }, at) => seats.findIndex((seat) => seat.channelId === channelId) === at,
    );
  }

  #takes(channelId: string, severity: Severity | 'ok'): boolean {
    const terms = this.termsOf(channelId);
    return terms !== undefined && !isWorse(terms.severity, severity);
  }
}

/** When an escalation is due. A route that becomes active later does not fire all steps at once. */
export function dueMsOf({ sinceMs, afterMs }: Recipient, waitingMs: number): number {
  return Math.max(waitingMs, sinceMs) + afterMs;
}

/** Fails open: an invalid group expression matches everything. */
function matcherOf({ matcher }: AlertRoute): Matches {
  try {
    return compileMatcher(matcher);
  } catch {
    return compileMatcher({ ...matcher, group: '' });
  }
}

const ALWAYS: RouteShift = { isAsked: true, sinceMs: 0, untilMs: Number.POSITIVE_INFINITY };

/** Fails open: a route with an unknown time zone is always active. */
function routeShift({ hours }: AlertRoute, nowMs: number): RouteShift {
  if (hours === null) return ALWAYS;
  try {
    return shiftOf(hours, nowMs);
  } catch {
    return ALWAYS;
  }
}

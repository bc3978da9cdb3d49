import { isKnownTimeZone } from '@/common/base/time-zone';
import { type Condition, isWorse, type Severity } from '../alert';
import { type AlertRoute, channelsOf, type RouteStep } from '../alert-route';
import type { AlertSettings, DeliveryTerms } from './alert-settings';
import { hasLostResults } from './lost-results';
import { compileMatcher, type Matches } from './matcher';
import { type Duty, onCallAt } from './rota-calendar';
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
  /** Null unless a rota selects the channel. */
  readonly duty: Duty | null;
}

/** A step with the channels that it notifies now. */
export interface CurrentStep {
  readonly afterMs: number;
  /** For a rota, the channel on call; empty if none is available. */
  readonly channelIds: readonly string[];
  readonly duty: Duty | null;
  /** The unavailable channel that a rota has scheduled. */
  readonly scheduledId?: string | undefined;
  readonly untilMs: number;
}

interface Watched {
  readonly route: AlertRoute;
  readonly matches: Matches;
  shift: RouteShift;
  steps: readonly CurrentStep[];
}

/** A matching route and when it took effect. */
type MatchedRoute = Pick<Recipient, 'route' | 'sinceMs'>;

/** Resolves recipients. Until the time is set, active hours never apply and rotas are ignored. */
export class Routing {
  readonly covered: AlertSettings['covered'];
  /** Why no channel can be notified. An agent has only some channels, so it cannot know. */
  readonly missingChannels: 'none' | 'disabled' | undefined;
  readonly #routes: readonly Watched[];
  readonly #channels: AlertSettings['channels'];
  /** Alerts that match the same routes share a recipient list. */
  readonly #seats = new Map<string, readonly Recipient[]>();
  #lookedMs = Number.POSITIVE_INFINITY;
  /** When any route's hours next begin or end, or a rota changes. */
  nextMs = Number.POSITIVE_INFINITY;

  constructor({
    routes,
    channels,
    covered,
    pausedChannelIds,
  }: Pick<AlertSettings, 'routes' | 'channels' | 'covered' | 'pausedChannelIds'>) {
    if (pausedChannelIds !== undefined && Object.keys(channels).length === 0)
      this.missingChannels = pausedChannelIds.length === 0 ? 'none' : 'disabled';
    this.covered = covered;
    this.#routes = routes.map((route) => {
      const shift = { ...ALWAYS, isAsked: route.hours === null };
      return { route, matches: matcherOf(route), shift, steps: route.steps.map(fixedStep) };
    });
    this.#channels = channels;
  }

  /** Updates the active routes, and who is on call. */
  refresh(nowMs: number): void {
    const isEarlier = nowMs < this.#lookedMs;
    if (!isEarlier && nowMs < this.nextMs) return;
    // Reading a calendar is slow, so only those that have changed are read again.
    const isStale = ({ untilMs }: RouteShift): boolean => isEarlier || untilMs <= nowMs;
    this.#lookedMs = nowMs;
    this.nextMs = Number.POSITIVE_INFINITY;
    this.#seats.clear();
    for (const watched of this.#routes) {
      if (isStale(watched.shift)) watched.shift = routeShift(watched.route, nowMs);
      watched.steps = watched.route.steps.map((step) => this.#currentStep(step, nowMs));
      const ends = [watched.shift, ...watched.steps].map(({ untilMs }) => untilMs);
      this.nextMs = Math.min(this.nextMs, ...ends);
    }
  }

  /** Fails open: a rota with an unknown time zone notifies all its channels. */
  #currentStep(step: RouteStep, nowMs: number): CurrentStep {
    const { afterMs, channelIds, rota } = step;
    if (rota === undefined || !isKnownTimeZone(rota.timeZone)) return fixedStep(step);
    const isAvailable = (id: string): boolean => this.termsOf(id) !== undefined;
    const { channelId, duty, untilMs } = onCallAt(channelIds, rota, nowMs, isAvailable);
    const scheduledId = duty === 'cover' ? onCallAt(channelIds, rota, nowMs).channelId : undefined;
    return {
      afterMs,
      channelIds: channelId === undefined ? [] : [channelId],
      duty,
      scheduledId,
      untilMs,
    };
  }

  stepsOf(route: AlertRoute): readonly CurrentStep[] {
    return this.#routes[this.#placeOf(route)]?.steps ?? [];
  }

  /** Whether a route is within its active hours. */
  isActive(route: AlertRoute): boolean {
    return this.#routes[this.#placeOf(route)]?.shift.isAsked ?? false;
  }

  /** The channels of the matching routes' rotas, whether on call or not. */
  rotaChannelsOf(condition: Condition): readonly Pick<Recipient, 'channelId' | 'route'>[] {
    return this.routesOf(condition, condition.severity).flatMap((route) =>
      route.steps
        .flatMap((step) => (step.rota === undefined ? [] : channelsOf(step)))
        .map((channelId) => ({ channelId, route })),
    );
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
   * Whether the channel's only route for this alert is inactive now, is shadowed by another
   * timed route, or has another channel on call.
   */
  isOff(channelId: string, condition: Condition, notified: Severity | 'ok'): boolean {
    let isMatched = false;
    const isLeading = ({ route, shift, matches }: Watched) => {
      if (!matches(condition, notified)) return false;
      const isPassedOver = isMatched || !shift.isAsked;
      isMatched ||= route.hours !== null && shift.isAsked && !route.goesOn;
      return route.steps.some(
        (step) => (isPassedOver || step.rota !== undefined) && channelsOf(step).includes(channelId),
      );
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
        this.stepsOf(route).flatMap(({ afterMs, channelIds, duty }) =>
          channelIds.map((channelId) => ({ channelId, afterMs, route, sinceMs, duty })),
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

function fixedStep({ afterMs, channelIds }: RouteStep): CurrentStep {
  return { afterMs, channelIds, duty: null, untilMs: Number.POSITIVE_INFINITY };
}

/** Fails open: an invalid group expression matches everything. */
export function matcherOf({ matcher }: AlertRoute): Matches {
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

import { z } from 'zod';

const route = z.object({
  /** Earlier requests, halved now and then. They show how often its clients normally cancel. */
  answered: z.number(),
  cancelled: z.number(),
  /** Requests since the last answer, all of which the client abandoned. */
  streak: z.number(),
  sinceMs: z.number(),
  lastMs: z.number(),
  isStalled: z.boolean(),
});

/** By the first segment of the path. The empty key covers all requests. */
export const routeHistory = z.record(z.string(), route);

type Route = z.output<typeof route>;
export type RouteHistory = z.output<typeof routeHistory>;

const ALL = '';
const ROUTES_MAX = 30;
const HISTORY_REQUESTS = 1_000;
const STREAK_MIN = 10;
const STREAK_MS_MIN = 60_000;
/** A streak must be less likely than this at the route's normal rate of cancellations. */
const CHANCE_MAX = 1e-6;
/** A streak ends after this long without a request, if other requests are answered. */
const IDLE_MS = 10 * 60_000;

/** A segment that may be an ID or a token is not kept. */
export function routeOf(line: string): string | undefined {
  const segment = /\b[A-Z]{3,7} \/([^\s/?"]*)/.exec(line)?.[1];
  if (segment === undefined) return undefined;
  return /^[a-z_.-]{0,24}\d{0,2}$/.test(segment) ? `/${segment}` : '/*';
}

/**
 * Distinguishes a frozen backend from impatient users: it answers nothing, for longer than chance explains.
 * Each route is also judged alone, because the web server may keep serving static files.
 */
export class AbandonedRequests {
  readonly #routes: Map<string, Route>;
  readonly #atMs: number;

  constructor(before: RouteHistory | undefined, atMs: number) {
    this.#routes = new Map(Object.entries(structuredClone(before ?? {})));
    this.#atMs = atMs;
  }

  /** Only the busiest routes are kept. */
  get history(): RouteHistory {
    const weightOf = ({ answered, streak, isStalled }: Route): number =>
      isStalled ? Number.MAX_SAFE_INTEGER : answered + streak;
    const isServing = this.#routes.get(ALL)?.streak === 0;
    for (const each of this.#routes.values()) {
      if (isServing && each.answered > 0 && this.#atMs - each.lastMs > IDLE_MS) endStreak(each);
    }
    const others = [...this.#routes].filter(([name]) => name !== ALL);
    others.sort(([, a], [, b]) => weightOf(b) - weightOf(a));
    return Object.fromEntries([[ALL, this.#route(ALL)], ...others.slice(0, ROUTES_MAX)]);
  }

  answered(name?: string, count = 1): void {
    for (const each of name === undefined ? [ALL] : [ALL, name]) {
      const found = this.#route(each);
      // An outage says nothing about the habits of clients.
      if (!found.isStalled) found.cancelled += found.streak;
      endStreak(found);
      found.answered += count;
      if (found.answered + found.cancelled > HISTORY_REQUESTS) {
        found.answered /= 2;
        found.cancelled /= 2;
      }
    }
  }

  abandoned(name?: string, count = 1): void {
    const all = this.#route(ALL);
    if (name !== undefined) {
      const own = this.#route(name);
      // Clients never wait for some routes, such as beacons and long polls.
      const isNormal = own.answered === 0 && own.streak >= all.streak + STREAK_MIN;
      this.#extend(own, count);
      own.isStalled ||= own.answered > 0 && this.#isImprobable(own);
      if (isNormal && !own.isStalled) return;
      // Its stall must outlast an answer for another route.
      if (all.isStalled && own.streak >= STREAK_MIN)
        Object.assign(own, { isStalled: true, answered: Math.max(1, own.answered) });
    }
    this.#extend(all, count);
    all.isStalled ||= this.#isImprobable(all);
  }

  #extend(found: Route, count: number): void {
    if (found.streak === 0) found.sinceMs = this.#atMs;
    found.streak += count;
    found.lastMs = this.#atMs;
  }

  #isImprobable({ answered, cancelled, streak, sinceMs }: Route): boolean {
    const rate = (cancelled + 1) / (answered + cancelled + 2);
    return (
      streak >= STREAK_MIN && this.#atMs - sinceMs >= STREAK_MS_MIN && rate ** streak < CHANCE_MAX
    );
  }

  #route(name: string): Route {
    let found = this.#routes.get(name);
    if (found === undefined) {
      found = { answered: 0, cancelled: 0, streak: 0, sinceMs: 0, lastMs: 0, isStalled: false };
      this.#routes.set(name, found);
    }
    return found;
  }
}

function endStreak(found: Route): void {
  found.streak = 0;
  found.isStalled = false;
}

/** Such as `requests for /api`. Empty if nothing is stalled. */
export function stalledRequests(history: RouteHistory = {}): string {
  const names = Object.keys(history).filter((name) => history[name]?.isStalled);
  if (names.length === 0) return '';
  return names.includes(ALL) ? 'all requests' : `all requests for ${names.slice(0, 3).join(', ')}`;
}

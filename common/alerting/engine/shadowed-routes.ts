import { DAY_MS } from '@/common/base/duration';
import { compileGroupSet, type GroupSet } from '@/common/expression/group-set/group-set';
import { readGroupSet } from '@/common/expression/group-set/read-group-set';
import { type Condition, SEVERITIES, SUBJECT_KINDS, type SubjectKind } from '../alert';
import type { AlertMatcher } from '../alert-matcher';
import type { AlertRoute } from '../alert-route';
import { externalSubject } from '../problem-sources';
import { compileMatcher } from './matcher';
import { activeSpans } from './route-calendar';
import type { SilenceSpan } from './silence-calendar';

/** Expressions with more names are only compared as text. */
const GROUP_NAMES_MAX = 10;
/** Bounds the work for one route. Beyond it, the route counts as reachable. */
const SPLITS_MAX = 2_000;

/**
 * For each route, a warning if earlier routes take its alerts. It depends on the routes alone, so it
 * holds for any fleet.
 */
export function shadowWarnings(
  routes: readonly AlertRoute[],
  nowMs: number,
): readonly (string | undefined)[] {
  const hours = new Hours(nowMs);
  return routes.map((route, place) => {
    const earlier = routes.slice(0, place).filter(({ goesOn }) => !goesOn);
    try {
      return warningOf(route, earlier, hours);
    } catch {
      // A stored group expression or time zone that is invalid has its own warning.
      return undefined;
    }
  });
}

function warningOf(route: AlertRoute, earlier: readonly AlertRoute[], hours: Hours) {
  const classes = takersOf(route.matcher, earlier);
  if (classes.length === 0) return undefined;
  const covers = classes.map((takers) => hours.covering(route, takers));
  if (covers.every((cover) => cover !== undefined)) {
    const takers = earlier.filter((one) => covers.some((cover) => cover.includes(one)));
    return `The route “${route.name}” is unreachable, because ${matchText(takers)} all its alerts first. Move it up, or let earlier routes continue.`;
  }
  // A general route below a timed one is the usual way to cover the remaining hours.
  const broader = earlier.filter(
    (one) =>
      classes.every((takers) => takers.includes(one)) &&
      takersOf(one.matcher, [route]).length === 0 &&
      hours.overlap(route, one),
  );
  if (broader.length === 0) return undefined;
  return `The route “${route.name}” is skipped at times, because ${matchText(broader)} all its alerts first during active hours. Move it up if it should take precedence.`;
}

function matchText(routes: readonly AlertRoute[]): string {
  const names = routes.map(({ name }) => `“${name}”`);
  if (names.length === 1) return `${names.join('')} matches`;
  return `${names.slice(0, -1).join(', ')} and ${names.at(-1)} match`;
}

type Takers = readonly AlertRoute[];
type ListField = Exclude<keyof AlertMatcher, 'group'>;

/**
 * Divides a matcher's alerts into classes that the same routes match, ignoring hours.
 * @returns the routes of each class; empty if some alert matches none
 */
function takersOf(matcher: AlertMatcher, routes: Takers): readonly Takers[] {
  let classes: readonly Takers[] = [routes];
  for (const field of [
    'checks',
    'nodeIds',
    'items',
    'roles',
    'kinds',
    'severities',
    'group',
  ] as const) {
    const left = [...new Set(classes.flat())];
    const accepted = field === 'group' ? byGroups(matcher, left) : byList(field, matcher, left);
    const parts = distinct(accepted, routes);
    if (classes.length * parts.length > SPLITS_MAX) return [];
    const split = classes.flatMap((all) =>
      parts.map((part) => all.filter((one) => part.includes(one))),
    );
    if (split.some(({ length }) => length === 0)) return [];
    classes = distinct(split, routes);
  }
  return classes;
}

function distinct(lists: readonly Takers[], routes: Takers): readonly Takers[] {
  const keyOf = (list: Takers): string => list.map((one) => routes.indexOf(one)).join();
  return [...new Map(lists.map((list) => [keyOf(list), list])).values()];
}

const EVERYTHING: AlertMatcher = {
  group: '',
  nodeIds: [],
  roles: [],
  checks: [],
  kinds: [],
  severities: [],
};
const PLAIN: Condition = {
  ...externalSubject('', ''),
  check: null,
  severity: 'ok',
  sinceMs: 0,
  text: '',
};

/** For each value that the matcher allows in a field, the routes that allow it too. */
function byList(field: ListField, matcher: AlertMatcher, routes: Takers): readonly Takers[] {
  const tests = routes.map((route) =>
    compileMatcher({ ...EVERYTHING, [field]: route.matcher[field] }),
  );
  const examples = examplesOf(field, matcher);
  return (examples.length === 0 ? [{}] : examples).map((example) => {
    const condition = { ...PLAIN, ...example };
    return routes.filter((_, place) => tests[place]?.(condition, condition.severity));
  });
}

function examplesOf(field: ListField, matcher: AlertMatcher): readonly Partial<Condition>[] {
  const { checks, nodeIds, items = [], roles, severities } = matcher;
  switch (field) {
    case 'checks':
      return checks.map((check) => ({ check }));
    case 'nodeIds':
      return nodeIds.map((nodeId) => ({ nodeId }));
    case 'items':
      return items.map((item) => ({ item }));
    case 'roles':
      return roles.map((role) => ({ roles: [role] }));
    case 'kinds':
      return kindsOf(matcher).map((kind) => ({ kind }));
    case 'severities':
      return (severities.length > 0 ? severities : SEVERITIES).map((severity) => ({ severity }));
  }
}

/** An alert about a node itself has no check or item. */
function kindsOf({ kinds, checks, items = [] }: AlertMatcher): readonly SubjectKind[] {
  if (kinds.length > 0) return kinds;
  return SUBJECT_KINDS.filter((kind) => kind !== 'node' || checks.length + items.length === 0);
}

/** For each combination of groups that the matcher allows, the routes that allow it too. */
function byGroups({ group }: AlertMatcher, routes: Takers): readonly Takers[] {
  const own = setOf(group);
  const sets = routes.map(({ matcher }) => setOf(matcher.group));
  const ownNames = new Set(namesOf(own));
  // An expression about other groups alone can match every node only together with its opposite.
  const related = sets.filter(
    (set) => hasNot(set) || namesOf(set).some((name) => ownNames.has(name)),
  );
  const names = [...new Set([own, ...related].flatMap(namesOf))];
  if (names.length > GROUP_NAMES_MAX)
    return [routes.filter(({ matcher }) => ['', group.trim()].includes(matcher.group.trim()))];
  const tests = sets.map(compileGroupSet);
  return Array.from(
    { length: 2 ** names.length },
    (_, bits) => new Set(names.filter((_name, bit) => bits & (1 << bit))),
  )
    .filter(compileGroupSet(own))
    .map((groups) => routes.filter((_, place) => tests[place]?.(groups)));
}

function setOf(group: string): GroupSet {
  return group.trim() === '' ? { is: 'every-node' } : readGroupSet(group);
}

function namesOf(set: GroupSet): readonly string[] {
  if (set.is === 'every-node') return [];
  if (set.is === 'group') return [set.group];
  return set.is === 'not' ? namesOf(set.operand) : set.operands.flatMap(namesOf);
}

function hasNot(set: GroupSet): boolean {
  return set.is === 'not' || ('operands' in set && set.operands.some(hasNot));
}

/** Compares active hours, and caches their spans. */
class Hours {
  readonly #nowMs: number;
  readonly #spans = new Map<string, readonly SilenceSpan[]>();

  constructor(nowMs: number) {
    this.#nowMs = nowMs;
  }

  /** @returns those of `takers` that together are active whenever the route is; undefined if none */
  covering(route: AlertRoute, takers: Takers): Takers | undefined {
    const always = takers.find(({ hours }) => hours === null);
    if (always !== undefined) return [always];
    const zones = new Set([route, ...takers].flatMap(({ hours }) => hours?.timeZone ?? []));
    // Zones change their clocks on different dates, which can open a gap for a few weeks a year.
    const isCovered = (zones.size > 1 ? [15, 372] : [15]).every((days) => {
      const taken = takers.flatMap((one) => this.#of(one, days));
      taken.sort((one, other) => one.startMs - other.startMs);
      return this.#of(route, days).every((span) => reachOf(span.startMs, taken) >= span.endMs);
    });
    return isCovered ? takers.filter((one) => this.overlap(route, one)) : undefined;
  }

  overlap(route: AlertRoute, other: AlertRoute): boolean {
    const others = this.#of(other, 15);
    return this.#of(route, 15).some(({ startMs, endMs }) =>
      others.some((span) => span.startMs < endMs && startMs < span.endMs),
    );
  }

  #of({ hours }: AlertRoute, days: number): readonly SilenceSpan[] {
    const period = { startMs: this.#nowMs, endMs: this.#nowMs + days * DAY_MS };
    if (hours === null) return [period];
    const key = JSON.stringify([hours, days]);
    const spans = this.#spans.get(key) ?? activeSpans(hours, period);
    this.#spans.set(key, spans);
    return spans;
  }
}

/** How far sorted spans reach from a time without a gap. */
function reachOf(fromMs: number, spans: readonly SilenceSpan[]): number {
  return spans.reduce(
    (reachMs, { startMs, endMs }) => (startMs <= reachMs ? Math.max(reachMs, endMs) : reachMs),
    fromMs,
  );
}

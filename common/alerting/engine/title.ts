import { type Condition, SEVERITIES, type Severity } from '../alert';

/** A subject as named in a notification. */
export interface Named {
  readonly condition: Condition;
  readonly severity: Severity;
  readonly isFlapping: boolean;
}

/** `still`: ongoing; `over`: recovered; `gone`: no longer monitored; `was`: historical. */
export type Tense = 'now' | 'still' | 'over' | 'gone' | 'was';

/** More are counted, not named. */
const NAMES_MAX = 3;
const CHECKS_MAX = 2;

/** Singular and plural verb forms for each tense. */
type Verbs = Readonly<Record<Tense, readonly [one: string, several: string]>>;

const DOWN: Verbs = {
  now: ['is down', 'are down'],
  still: ['is still down', 'are still down'],
  over: ['is up again', 'are up again'],
  gone: ['is no longer monitored', 'are no longer monitored'],
  was: ['was down', 'were down'],
};
const SILENT: Verbs = {
  now: ['is not reporting', 'are not reporting'],
  still: ['is still not reporting', 'are still not reporting'],
  over: ['is reporting again', 'are reporting again'],
  gone: DOWN.gone,
  was: ['stopped reporting', 'stopped reporting'],
};
const BOUNCING: Verbs = {
  now: ['is flapping', 'are flapping'],
  still: ['is still flapping', 'are still flapping'],
  over: ['is stable again', 'are stable again'],
  gone: DOWN.gone,
  was: ['flapped', 'flapped'],
};

const TO_BE: Readonly<Record<Tense, string>> = {
  now: 'is',
  still: 'is still',
  over: 'is',
  gone: 'is',
  was: 'was',
};

const ARE: Readonly<Record<Tense, string>> = {
  now: 'are',
  still: 'are still',
  over: 'are',
  gone: 'are',
  was: 'were',
};

/**
 * A one-line title, such as `linux.disks is critical on db-1`.
 * @param subjects at least one, with a common cause
 * @param relays of their zone, if its other nodes are reachable only through them
 */
export function titleOf(
  subjects: readonly Named[],
  tense: Tense,
  relays: readonly string[] = [],
): string {
  const first = subjects[0]?.condition;
  if (first === undefined) return 'no problems';
  if (first.kind === 'node') {
    return listed(groupsOf(subjects, tense).map((group) => nodesTitle(group, tense, relays)));
  }
  const names = [...new Set(subjects.map(checkOf))].sort();
  if (names.length > CHECKS_MAX) return checksTitle(subjects, tense, names.length);
  return listed(
    names.map((name) => {
      const own = names.length === 1 ? subjects : subjects.filter((one) => checkOf(one) === name);
      return checkTitle(name, own, tense);
    }),
  );
}

function checkOf({ condition: { check, text } }: Named): string {
  return check ?? text;
}

function checkTitle(what: string, subjects: readonly Named[], tense: Tense): string {
  const [head, ...others] = groupsOf(subjects, tense).map((group) => ({
    state: stateOf(group, tense),
    place: placeOf(group),
  }));
  const rest = others.map(({ state, place }) => `${state}${place}`);
  return `${what} ${listed([`${verbOf(head?.state ?? '', tense)}${head?.place ?? ''}`, ...rest])}`;
}

/** `7 checks are critical or warning on web-1` */
function checksTitle(subjects: readonly Named[], tense: Tense, count: number): string {
  const found = new Set(subjects.map(({ severity }) => severity));
  const bad = SEVERITIES.filter((severity) => found.has(severity)).reverse();
  const state = { over: resolvedState(subjects), gone: 'no longer monitored' };
  const how = tense === 'over' || tense === 'gone' ? state[tense] : bad.join(' or ');
  return `${count} checks ${ARE[tense]} ${how}${placeOf(subjects)}`;
}

/** Groups by severity, worst first and flapping last. Recovered checks form one group. */
function groupsOf(subjects: readonly Named[], tense: Tense): readonly (readonly Named[])[] {
  const isNode = subjects[0]?.condition.kind === 'node';
  if ((tense === 'over' && !isNode) || tense === 'gone') return [subjects];
  const steady = [...SEVERITIES]
    .reverse()
    .map((severity) => subjects.filter((one) => !one.isFlapping && one.severity === severity));
  return [...steady, subjects.filter((one) => one.isFlapping)].filter(({ length }) => length > 0);
}

function nodesTitle(group: readonly Named[], tense: Tense, relays: readonly string[]): string {
  const verbs = group[0]?.isFlapping ? BOUNCING : group[0]?.severity === 'critical' ? DOWN : SILENT;
  const verb = verbs[tense][group.length === 1 ? 0 : 1];
  const zone = zoneOf(group);
  const ids = new Set(group.map(({ condition }) => condition.nodeId));
  if (relays.length > 1 && relays.length === ids.size && relays.every((id) => ids.has(id))) {
    return `all relays in ${zone} ${verb}: ${namesOf(group)}`;
  }
  if (group.length <= NAMES_MAX) return `${namesOf(group)} ${verb}`;
  return `${group.length} nodes${zone === '' ? '' : ` in ${zone}`} ${verb}`;
}

/** Empty if the subjects span several zones. */
function zoneOf(group: readonly Named[]): string {
  const zone = group[0]?.condition.zone ?? '';
  return group.every(({ condition }) => condition.zone === zone) ? zone : '';
}

function stateOf(group: readonly Named[], tense: Tense): string {
  if (tense === 'over') return resolvedState(group);
  if (tense === 'gone') return 'no longer monitored';
  return group[0]?.isFlapping ? BOUNCING[tense][0] : (group[0]?.severity ?? '');
}

/** A Prometheus alert also ends when its series disappear, so its end is not a measured OK. */
function resolvedState(group: readonly Named[]): string {
  const hasRule = group.some(
    (one) => one.condition.kind === 'external' && /^(rules|alertmanager)\./.test(checkOf(one)),
  );
  return hasRule ? 'no longer firing' : 'OK again';
}

function verbOf(state: string, tense: Tense): string {
  return state === BOUNCING[tense][0] ? state : `${TO_BE[tense]} ${state}`;
}

/** ` on db-1`; empty for subjects without a node. */
function placeOf(group: readonly Named[]): string {
  const names = new Set(group.map(({ condition }) => condition.nodeName));
  names.delete('');
  if (names.size === 0) return '';
  return names.size <= NAMES_MAX ? ` on ${namesOf(group)}` : ` on ${names.size} nodes`;
}

function namesOf(group: readonly Named[]): string {
  const names = new Set(group.map(({ condition }) => condition.nodeName));
  names.delete('');
  return listed([...names].sort());
}

function listed(parts: readonly string[]): string {
  if (parts.length < 2) return parts.join('');
  return `${parts.slice(0, -1).join(', ')} and ${parts.at(-1)}`;
}

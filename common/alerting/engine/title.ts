import { clipped } from '@/common/base/text';
import { type Condition, SEVERITIES, type Severity, subjectName } from '../alert';
import { declaredTraits } from '../condition-meaning';
import { sourceOf, traitsOf } from '../problem-sources';
import { headlineOf, quoted } from './quoted-title';
import { withoutSymptoms } from './symptoms';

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
const ITEM_LENGTH_MAX = 40;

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
/** Only a device can be unknown: no node is able to poll it. */
const UNPOLLED: Verbs = {
  now: ['is not being polled', 'are not being polled'],
  still: ['is still not being polled', 'are still not being polled'],
  over: ['is being polled again', 'are being polled again'],
  gone: DOWN.gone,
  was: ['was not polled', 'were not polled'],
};
const STOPPED: Verbs = {
  ...SILENT,
  now: [': agent stopped', ': agents stopped'],
  still: [': agent still stopped', ': agents still stopped'],
  was: [': agent was stopped', ': agents were stopped'],
};
const SERVER: Readonly<Record<Tense, string>> = {
  now: 'is unreachable',
  still: 'is still unreachable',
  over: 'is reachable again',
  gone: 'was unreachable',
  was: 'was unreachable',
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

const TO_HAVE: Readonly<Record<Tense, string>> = {
  now: 'has',
  still: 'still has',
  over: 'has',
  gone: 'has',
  was: 'had',
};

const ARE: Readonly<Record<Tense, string>> = {
  now: 'are',
  still: 'are still',
  over: 'are',
  gone: 'are',
  was: 'were',
};

/**
 * A one-line title, such as `db-1: /data is 100 % full` or `CPU usage: critical on 5 nodes`.
 * @param all at least one, with a common cause
 * @param relays of their zone, if its other nodes are reachable only through them
 */
export function titleOf(
  all: readonly Named[],
  tense: Tense,
  relays: readonly string[] = [],
): string {
  const subjects = withoutSymptoms(all);
  const first = subjects[0]?.condition;
  if (first === undefined) return 'no problems';
  if (first.kind === 'node') {
    return listed(groupsOf(subjects, tense).map((group) => nodesTitle(group, tense, relays)));
  }
  if (sourceOf(first) === 'server-outage') return `the OpsBro server ${SERVER[tense]}`;
  const plain = outputTitle(subjects, tense);
  if (plain !== undefined) return plain;
  const names = [...new Set(subjects.map(checkOf))].sort();
  if (names.length === 1 && first.summary && first.item === undefined)
    return summaryTitle(first, subjects, tense);
  const isOneCheck = subjects.every(({ condition }) => condition.check === first.check);
  if (names.length > CHECKS_MAX && isOneCheck && first.summary)
    return summaryTitle(first, subjects, tense);
  if (names.length > CHECKS_MAX) return checksTitle(subjects, tense, names.length);
  const groups = names.map((name) => subjects.filter((one) => checkOf(one) === name));
  const outputs = groups.map((own) => outputTitle(own, tense));
  if (outputs.every((output) => output !== undefined)) return joinedOutputs(outputs);
  return listed(names.map((name, at) => checkTitle(name, groups[at] ?? [], tense)));
}

/** `web-1: nginx is not responding; shop.service is frozen` */
function joinedOutputs([first = '', ...others]: readonly string[]): string {
  const place = first.slice(0, first.indexOf(': ') + 2);
  const rest = others.map((one) =>
    place.length > 2 && one.startsWith(place) ? one.slice(place.length) : one,
  );
  return [first, ...rest].join('; ');
}

/** The output itself, if the subjects are the same check or item and agree on it. */
function outputTitle(subjects: readonly Named[], tense: Tense): string | undefined {
  const [first] = subjects;
  const line = first && headlineOf(first, tense);
  if (first === undefined || !line) return undefined;
  const isAlike = (one: Named) =>
    one.severity === first.severity &&
    checkOf(one) === checkOf(first) &&
    headlineOf(one, tense) === line;
  return subjects.every(isAlike) ? quoted(first, line, nodesOf(subjects), tense) : undefined;
}

function nodesOf(subjects: readonly Named[]): string {
  return subjects.length <= NAMES_MAX ? namesOf(subjects) : `${subjects.length} nodes`;
}

function checkOf({ condition }: Named): string {
  return subjectName(condition) || condition.text;
}

function checkTitle(what: string, subjects: readonly Named[], tense: Tense): string {
  if (
    subjects.every(
      (one) =>
        sourceOf(one.condition) === 'monitor' && one.severity === 'critical' && !one.isFlapping,
    )
  )
    return `${what} ${DOWN[tense][0]}`;
  const [head, ...others] = groupsOf(subjects, tense).map((group) => ({
    state: stateOf(group, tense),
    place: placeOf(group),
  }));
  const rest = others.map(({ state, place }) => `${state}${place}`);
  if (head?.state === 'warning' && rest.length === 0)
    return `${what} ${TO_HAVE[tense]} a warning${head.place}`;
  return `${what} ${listed([`${verbOf(head?.state ?? '', tense)}${head?.place ?? ''}`, ...rest])}`;
}

const LEAD: Readonly<Partial<Record<Tense, string>>> = { still: 'still ', was: 'was ' };

/** A summary may be plural or a whole phrase, so it takes no verb. */
function summaryTitle(condition: Condition, subjects: readonly Named[], tense: Tense): string {
  const states = groupsOf(subjects, tense).map((group) => {
    const isFlapping = group[0]?.isFlapping && tense !== 'over' && tense !== 'gone';
    return `${isFlapping ? 'flapping' : stateOf(group, tense)}${placeOf(group)}`;
  });
  const id = declaredTraits(condition).namesSubject ? '' : ` (${condition.check})`;
  return `${condition.summary}: ${LEAD[tense] ?? ''}${listed(states)}${itemsOf(subjects)}${id}`;
}

/** ` for cron.service, dbus.service and 8 more`; empty for a check without items. */
function itemsOf(subjects: readonly Named[]): string {
  const items = [...new Set(subjects.flatMap(({ condition }) => condition.item ?? []))].sort();
  if (items.length === 0) return '';
  const named = items.length > NAMES_MAX ? items.slice(0, NAMES_MAX - 1) : items;
  const more = named.length < items.length ? [`${items.length - named.length} more`] : [];
  return ` for ${listed([...named.map((item) => clipped(item, ITEM_LENGTH_MAX)), ...more])}`;
}

/** `7 checks are critical or warning on web-1` */
function checksTitle(subjects: readonly Named[], tense: Tense, count: number): string {
  const found = new Set(subjects.map(({ severity }) => severity));
  const bad = SEVERITIES.filter((severity) => found.has(severity)).reverse();
  const state = { over: resolvedState(subjects), gone: 'no longer monitored' };
  const how = tense === 'over' || tense === 'gone' ? state[tense] : bad.join(' or ');
  const checks = new Set(subjects.map(({ condition }) => condition.check));
  const what =
    checks.size === 1 ? `${count} items of ${[...checks].join('')}` : `${checks.size} checks`;
  return `${what} ${ARE[tense]} ${how}${placeOf(subjects)}`;
}

/** Groups by severity, worst first and flapping last. Recovered checks form one group. */
function groupsOf(subjects: readonly Named[], tense: Tense): readonly (readonly Named[])[] {
  const isNode = subjects[0]?.condition.kind === 'node';
  if ((tense === 'over' && !isNode) || tense === 'gone') return [subjects];
  const steady = [...SEVERITIES]
    .reverse()
    .map((severity) => subjects.filter((one) => !one.isFlapping && one.severity === severity))
    .flatMap((group) => [
      group.filter((one) => !one.condition.isAgentStopped),
      group.filter((one) => one.condition.isAgentStopped),
    ]);
  return [...steady, subjects.filter((one) => one.isFlapping)].filter(({ length }) => length > 0);
}

function nodesTitle(group: readonly Named[], tense: Tense, relays: readonly string[]): string {
  const words = nodeVerbs(group[0])[tense][group.length === 1 ? 0 : 1];
  const verb = words.startsWith(':') ? words : ` ${words}`;
  const zone = zoneOf(group);
  const ids = new Set(group.map(({ condition }) => condition.nodeId));
  if (relays.length > 1 && relays.length === ids.size && relays.every((id) => ids.has(id))) {
    return `all relays in ${zone}${verb}: ${namesOf(group)}`;
  }
  if (group.length <= NAMES_MAX) return `${namesOf(group)}${verb}`;
  return `${group.length} nodes${zone === '' ? '' : ` in ${zone}`}${verb}`;
}

function nodeVerbs(node: Named | undefined): Verbs {
  if (node?.isFlapping) return BOUNCING;
  if (node?.condition.isAgentStopped) return STOPPED;
  if (node?.severity === 'unknown') return UNPOLLED;
  return node?.severity === 'critical' ? DOWN : SILENT;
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

function resolvedState(group: readonly Named[]): string {
  const [own] = group.flatMap(({ condition }) => traitsOf(sourceOf(condition)).endedState ?? []);
  if (own !== undefined) return own;
  return group.every(({ severity }) => severity === 'unknown')
    ? 'reporting results again'
    : 'OK again';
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

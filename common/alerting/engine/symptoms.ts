import { grouped } from '@/common/base/grouped';
import { isUnitOfCheck, serviceOfCheck } from '@/common/monitoring/service-checks';
import { byWorst, type Condition, isWorse } from '../alert';
import { failedCollectorOf } from './lost-results';
import type { Named } from './title';

/** The checks of one service notice its failure and its recovery at different times. */
export const CATCH_UP_MS = 180_000;

/** Their items are systemd units, and they report the same crash in different ways. */
const UNIT_CHECKS: readonly unknown[] = [
  'linux.services',
  'linux.failed-units',
  'linux.crash-loops',
  'linux.frozen',
  'linux.enabled-units',
];
const CONTAINERS = 'docker.containers';
const OOM_KILLS = 'linux.oom-kills';
const RESOLVER = 'linux.resolver';
const RESOLVER_UNIT =
  /^(?:systemd-resolved|unbound|dnsmasq|named|bind9|pdns-recursor|kresd|dnscrypt-proxy)[.@]/;
/** These report a backend that does not respond, as seen from its web server. */
const WEB_CHECKS: readonly unknown[] = [
  'webserver.errors',
  'haproxy.servers',
  'apache.workers',
  'nginx.answers',
  'apache.answers',
];
/** A title only counts that many problems of a node. */
const LEADERS_MAX = 10;

export function mayBeSymptom(condition: Condition): boolean {
  const { check } = condition;
  const isListed = [UNIT_CHECKS, WEB_CHECKS, [CONTAINERS, OOM_KILLS, RESOLVER]].some((checks) =>
    checks.includes(check),
  );
  return isListed || lacksEngine(condition) || serviceOfCheck(check ?? '') !== undefined;
}

/** Whether two problems are probably one stopped or crashed service. */
export function isSameFault(one: Condition, other: Condition): boolean {
  return explains(one, other) || explains(other, one);
}

/** Whether someone who knows of `known` learns nothing from `symptom`. */
export function covers(known: Condition, symptom: Condition): boolean {
  return explains(known, symptom) && !isWorse(symptom.severity, known.severity);
}

/** Keeps, of each fault's problems, the one that says the most. */
export function withoutSymptoms(subjects: readonly Named[]): readonly Named[] {
  const related = subjects.filter(
    ({ condition, severity }) =>
      severity === 'unknown' || mayBeSymptom(condition) || failedCollectorOf(condition),
  );
  const symptoms = new Set<Named>();
  for (const some of grouped(related, ({ condition }) => condition.nodeId).values()) {
    const leaders: Named[] = [];
    for (const one of [...some].sort(byInsight)) {
      if (leaders.some((leader) => leads(leader.condition, one))) symptoms.add(one);
      else if (leaders.length < LEADERS_MAX) leaders.push(one);
    }
  }
  return subjects.filter((one) => !symptoms.has(one));
}

function byInsight(one: Named, other: Named): number {
  const isWhole = ({ condition }: Named) =>
    Number(serviceOfCheck(condition.check ?? '') !== undefined);
  return byWorst(one.severity, other.severity) || isWhole(other) - isWhole(one);
}

/** An ended problem no longer names its collector. */
function leads(leader: Condition, { condition, severity }: Named): boolean {
  const collector = failedCollectorOf(leader);
  if (collector === undefined || severity !== 'unknown') return explains(leader, condition);
  return condition.severity === 'ok' || failedCollectorOf(condition) === collector;
}

/** One unit or container never explains its whole service, which may have others. */
function explains(known: Condition, symptom: Condition): boolean {
  if (known.nodeId !== symptom.nodeId || known.check === symptom.check) return false;
  if (lacksEngine(symptom)) return isEngineDown(known);
  if (known.severity === 'unknown' || symptom.severity === 'unknown') return false;
  if (symptom.check === CONTAINERS) return known.check === 'docker.answers';
  if (symptom.check === OOM_KILLS) return isContainerOutOfMemory(known);
  if (explainsThroughRequests(known, symptom)) return true;
  if (symptom.item === undefined || !UNIT_CHECKS.includes(symptom.check)) return false;
  return UNIT_CHECKS.includes(known.check)
    ? known.item === symptom.item
    : isUnitOfCheck(symptom.item, known.check ?? '');
}

/** Requests to a frozen backend or a local name server fail elsewhere too. */
function explainsThroughRequests(known: Condition, symptom: Condition): boolean {
  const isResolverUnit = ({ check, item = '' }: Condition): boolean =>
    UNIT_CHECKS.includes(check) && RESOLVER_UNIT.test(item);
  if (known.check === RESOLVER) return isResolverUnit(symptom);
  if (symptom.check === RESOLVER) return isResolverUnit(known);
  if (!WEB_CHECKS.includes(symptom.check)) return false;
  if (isWebServerDown(known)) return symptom.check === 'webserver.errors';
  // A frozen service is critical only while connections wait for it.
  if (known.check !== 'linux.frozen' || known.severity === 'warning') return false;
  // A status page that is proxied to the backend times out, whereas a stopped server refuses.
  return !isWebServerDown(symptom) || symptom.severity === 'ok' || /timed out/.test(symptom.text);
}

function isEngineDown({ check, severity }: Condition): boolean {
  return check === 'docker.answers' && severity !== 'unknown';
}

/** A log alert on a container has no result while its engine is down. */
function lacksEngine({ severity, text }: Condition): boolean {
  return severity === 'unknown' && /dockerd is not running|\/(?:docker|podman)\.sock\b/.test(text);
}

/** A recovery no longer names the cause. */
function isContainerOutOfMemory({ check, severity, text }: Condition): boolean {
  return check === CONTAINERS && (severity === 'ok' || text.includes('OOM-killed'));
}

function isWebServerDown({ check }: Condition): boolean {
  return check === 'nginx.answers' || check === 'apache.answers';
}

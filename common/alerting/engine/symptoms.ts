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
];
const CONTAINERS = 'docker.containers';
/** A title only counts that many problems of a node. */
const LEADERS_MAX = 10;

export function mayBeSymptom({ check }: Condition): boolean {
  return (
    UNIT_CHECKS.includes(check) || check === CONTAINERS || serviceOfCheck(check ?? '') !== undefined
  );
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
  if (known.severity === 'unknown' || symptom.severity === 'unknown') return false;
  if (symptom.check === CONTAINERS) return known.check === 'docker.answers';
  if (symptom.item === undefined || !UNIT_CHECKS.includes(symptom.check)) return false;
  return UNIT_CHECKS.includes(known.check)
    ? known.item === symptom.item
    : isUnitOfCheck(symptom.item, known.check ?? '');
}

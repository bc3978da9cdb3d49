import { grouped } from '@/common/base/grouped';
import { isOneOfUnits } from '@/common/base/pack-service';
import type { ExplanationRule } from '@/common/monitoring/check-traits';
import { byWorst, type Condition, isWorse } from '../alert';
import { declaredTraits, failedCollectorOf, reasonCodeOf } from '../condition-meaning';
import type { Named } from './title';

/** The checks of one service notice its failure and its recovery at different times. */
export const CATCH_UP_MS = 180_000;
/** A comparison with the past averages its value, and waits until that has stayed back. */
const DELAYED_CATCH_UP_MS = 600_000;

/** How long a symptom may outlast its fault. */
export function catchUpMsOf(symptom: Condition): number {
  return declaredTraits(symptom).isDelayed ? DELAYED_CATCH_UP_MS : CATCH_UP_MS;
}

/**
 * Maximum problems per node that are tried as the cause of its other problems. This bounds the
 * comparisons; a further problem is still kept, but hides no symptoms.
 */
const LEADERS_MAX = 10;

/** Two problems can be one fault only if the check of at least one declares a relation. */
export function declaresRelations(condition: Condition): boolean {
  const { itemKind, units, explainedBy, explainsUnknown, resolvedBy } = declaredTraits(condition);
  if (resolvedBy === 'reboot' || resolvedBy === 'restart') return true;
  return itemKind === 'unit' || (units ?? explainedBy ?? explainsUnknown) !== undefined;
}

/** Whether two problems are probably one stopped or crashed service. */
export function isSameFault(one: Condition, other: Condition): boolean {
  return explains(one, other) || explains(other, one);
}

/** Whether someone who knows of `known` learns nothing from `symptom`. */
export function covers(known: Condition, symptom: Condition): boolean {
  return explains(known, symptom) && !isWorse(symptom.severity, known.severity);
}

/**
 * Whether the action that ends `known` also ends `symptom`, as a reboot restarts every service.
 * This holds however long `known` has been open.
 */
export function supersedes(known: Condition, symptom: Condition): boolean {
  return (
    declaredTraits(known).resolvedBy === 'reboot' &&
    declaredTraits(symptom).resolvedBy === 'restart'
  );
}

/** Keeps, of each fault's problems, the one that says the most. */
export function withoutSymptoms(subjects: readonly Named[]): readonly Named[] {
  const causes = new Set<string | null>(
    subjects.flatMap(
      ({ condition }) => declaredTraits(condition).explainedBy?.map(({ check }) => check) ?? [],
    ),
  );
  const related = subjects.filter(
    ({ condition, severity }) =>
      severity === 'unknown' ||
      declaresRelations(condition) ||
      causes.has(condition.check) ||
      failedCollectorOf(condition),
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
  const isWhole = ({ condition }: Named): number => {
    const { service, resolvedBy } = declaredTraits(condition);
    return Number(service !== undefined || resolvedBy === 'reboot');
  };
  return byWorst(one.severity, other.severity) || isWhole(other) - isWhole(one);
}

/** An ended problem no longer names its collector. */
function leads(leader: Condition, { condition, severity }: Named): boolean {
  const collector = failedCollectorOf(leader);
  if (collector === undefined || severity !== 'unknown') return explains(leader, condition);
  return condition.severity === 'ok' || failedCollectorOf(condition) === collector;
}

function explains(known: Condition, symptom: Condition): boolean {
  if (known.severity === 'unknown') return false;
  return (known.check === symptom.check ? explainsSibling : explainsOther)(known, symptom);
}

/** A check that names itself has items that fail together. */
function explainsSibling(known: Condition, symptom: Condition): boolean {
  if (known.nodeId !== symptom.nodeId || known.item === symptom.item) return false;
  const { explainedBy = [] } = declaredTraits(symptom);
  return (
    symptom.severity !== 'unknown' && explainedBy.some((rule) => matchesRule(rule, known, symptom))
  );
}

function explainsOther(known: Condition, symptom: Condition): boolean {
  if (known.nodeId !== symptom.nodeId) return explainsOnClient(known, symptom);
  const [ofKnown, ofSymptom] = [declaredTraits(known), declaredTraits(symptom)];
  if (symptom.severity === 'unknown')
    return ofKnown.explainsUnknown?.includes(reasonCodeOf(symptom) ?? '') ?? false;
  if (supersedes(known, symptom)) return true;
  if (ofSymptom.explainedBy?.some((rule) => matchesRule(rule, known, symptom))) return true;
  const [knownUnit, symptomUnit] = [failedUnit(known), failedUnit(symptom)];
  if (symptomUnit !== undefined)
    return knownUnit === symptomUnit || isRelatedUnit(symptomUnit, ofKnown.units);
  // One unit never explains its whole service, which may have others.
  if (knownUnit === undefined || ofSymptom.service !== undefined) return false;
  return isRelatedUnit(knownUnit, ofSymptom.units);
}

/** A client of a failed service departs from its own past, for example by logging errors. */
function explainsOnClient(known: Condition, symptom: Condition): boolean {
  const { isDelayed, explainedBy = [] } = declaredTraits(symptom);
  if (!isDelayed || symptom.severity === 'unknown') return false;
  if (!known.clientIds?.includes(symptom.nodeId ?? '')) return false;
  return explainedBy.some((rule) => matchesRule(rule, known, symptom));
}

/** An ended problem no longer has a reason, and meets every condition. */
function matchesRule(rule: ExplanationRule, known: Condition, symptom: Condition): boolean {
  const hasReason = (condition: Condition, code: string | undefined): boolean =>
    code === undefined || condition.severity === 'ok' || reasonCodeOf(condition) === code;
  return (
    rule.check === known.check &&
    !(rule.isCritical && known.severity === 'warning') &&
    !(rule.isSameItem && known.item !== symptom.item) &&
    hasReason(known, rule.causeReason) &&
    hasReason(symptom, rule.reason)
  );
}

function failedUnit(condition: Condition): string | undefined {
  return declaredTraits(condition).itemKind === 'unit' ? condition.item : undefined;
}

/** An instance fails together with its service, even if the check does not cover it. */
function isRelatedUnit(unit: string, units: readonly string[] | undefined): boolean {
  if (units === undefined) return false;
  return isOneOfUnits(unit, units) || isOneOfUnits(unit.replace(/@.*\./, '.'), units);
}

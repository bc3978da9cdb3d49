import { isUnitOfCheck, serviceOfCheck } from '@/common/monitoring/service-checks';
import { type Condition, isWorse } from '../alert';

/** The checks of one service notice its failure and its recovery at different times. */
export const CATCH_UP_MS = 180_000;

/** Their items are systemd units, and they report the same crash in different ways. */
const UNIT_CHECKS: readonly unknown[] = [
  'linux.services',
  'linux.failed-units',
  'linux.crash-loops',
];
const CONTAINERS = 'docker.containers';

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

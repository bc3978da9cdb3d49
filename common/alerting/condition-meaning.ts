import type { CheckTraits, ResultCodes } from '@/common/monitoring/check-traits';
import { legacyResultCodes, resolveTraits } from '@/common/monitoring/legacy-meaning';
import type { Condition } from './alert';

export function declaredTraits({ check, traits }: Condition): CheckTraits {
  return resolveTraits(check, traits);
}

export function reasonCodeOf(condition: Condition): string | undefined {
  return codesOf(condition).reasonCode;
}

/** The collector whose failure this problem reports. */
export function failedCollectorOf(condition: Condition): string | undefined {
  if (condition.kind !== 'check') return undefined;
  if (declaredTraits(condition).itemKind === 'collector') return condition.item;
  return condition.severity === 'unknown' ? codesOf(condition).failedCollector : undefined;
}

function codesOf(condition: Condition): ResultCodes {
  const { traits, text, severity } = condition;
  return traits === undefined ? legacyResultCodes(text, severity === 'unknown') : condition;
}

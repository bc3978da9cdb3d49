import type { HandlerEvent } from '@/agent/packs/define-handler';
import type { ComplianceState } from '@/common/compliance/compliance';

/** Member events worth a notification. The others are failure detection details. */
const OF_MEMBERS: readonly string[] = ['joined', 'died', 'returned', 'left'];
/** Rule states that cause a notification when they begin and end. */
const WRONG: readonly ComplianceState[] = ['error', 'drifted'];

/**
 * Whether an event warrants a notification. For checks: state changes, except flapping and an
 * initial OK. For rules: failure, remediation and recovery.
 * @param severities the check states to notify about
 */
export function isNotifiable(happening: HandlerEvent, severities: readonly string[]): boolean {
  if (happening.on === 'group') return true;
  if (happening.on === 'node') return OF_MEMBERS.includes(happening.change.change);
  if (happening.on === 'compliance') {
    const { rules, before } = happening;
    if (rules.state === before) return false;
    return (
      [...WRONG, 'fixed'].includes(rules.state) ||
      (rules.state === 'compliant' && WRONG.includes(before))
    );
  }
  const { check, before } = happening;
  if (check.state === before || check.isFlapping) return false;
  if (before === 'pending' && check.state === 'ok') return false;
  return severities.includes(check.state);
}

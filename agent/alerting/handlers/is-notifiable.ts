import type { HandlerEvent } from '@/agent/packs/define-handler';
import type { ComplianceState } from '@/common/compliance/compliance';

/** What happens to members and concerns people; the rest is how agents find out. */
const OF_MEMBERS: readonly string[] = ['joined', 'died', 'returned', 'left'];
/** How rules may stand that people should know of; they are told of its end, too. */
const WRONG: readonly ComplianceState[] = ['error', 'drifted'];

/**
 * Whether people may want to hear of it: of a check only when its state is another one, not before it has
 * ceased to flap, and not when it is well from the start; of rules when something is not as it shall be,
 * was mended, or is as it shall be again.
 * @param severities states of checks that they want to hear of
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

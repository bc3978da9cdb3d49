import { endedKey } from './merge-saved';
import { isNotified, type OpenIncident, type Subject } from './open-incident';
import { displayName, type Parents } from './parents';
import type { SubjectRegistry } from './subject-registry';

/**
 * Moves unreachable children into their parent's incident, and out again if they outlast the grace
 * period. A child that was notified or acknowledged stays where it is, so that its recovery reaches
 * the same channels and thread.
 */
export function adoptChildren(parents: Parents, subjects: SubjectRegistry): void {
  for (const key of parents.children()) {
    const [child, held] = [subjects.find(key), parents.find(key)];
    const home = held?.parent?.incident;
    if (child === undefined || !home || !isToJoin(child, home, held.hold.untilMs !== null))
      continue;
    if (child.incident !== home) leave(child, home);
    subjects.assign(child, home);
    child.condition = { ...child.condition, isUnreachable: true };
    home.change(child);
  }
}

/** Turns the members that are no longer unreachable into independent problems. */
export function releaseChildren(parents: Parents, subjects: SubjectRegistry): void {
  for (const child of subjects.all()) {
    const { isUnreachable, ...condition } = child.condition;
    if (!isUnreachable) continue;
    // A fallback notifier does not apply parents, and may have notified it.
    if (isNotified(child)) {
      child.condition = condition;
      child.incident?.change(child);
    } else if (condition.severity !== 'ok' && parents.find(condition.key) === undefined) {
      child.incident?.remove(
        child,
        `${displayName(condition)} is still failing and alerts separately`,
      );
      child.condition = condition;
      subjects.assign(child, null);
    }
  }
}

function isToJoin(child: Subject, home: OpenIncident, isInGracePeriod: boolean): boolean {
  const { condition, incident } = child;
  if (isNotified(child)) return false;
  if (condition.isUnreachable) return incident !== home;
  // A merged fallback log can drop the flag. The parent's acknowledgement must not then apply.
  if (incident === home) return true;
  // A failure in the grace period does not reopen the parent's incident.
  return !isInGracePeriod && !incident?.ack;
}

/** An incident that loses its last own subject keeps a record of it, like a merged duplicate. */
function leave(child: Subject, home: OpenIncident): void {
  const { condition, incident } = child;
  if (incident === null) return;
  const text = `merged into #${home.id}`;
  incident.remove(child, `${displayName(condition)} is unreachable: ${text}`);
  if ([...incident.subjects.values()].some((one) => !one.condition.isUnreachable)) return;
  const key = endedKey(condition.key, incident.id);
  incident.subjects.set(key, {
    ...child,
    condition: { ...condition, key, severity: 'ok', isFlapping: false, text },
    isGone: true,
  });
}

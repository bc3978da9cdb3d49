import type { Subject } from './open-incident';
import type { Outage } from './outage-registry';
import { PARENT_WAIT_MS } from './parents';
import type { Reachability } from './reachability';
import type { Routing } from './routing';
import type { SilenceWatch } from './silence-watch';

interface CoverageContext {
  readonly routing: Routing;
  readonly silences: SilenceWatch;
  readonly reach: Reachability;
  readonly hasChannels: boolean;
}

/**
 * Whether a failed parent may suppress a child. It may only if its own failure is notified, about
 * to be notified, acknowledged or planned, so that no outage is hidden from everyone.
 */
export function coversChild(
  parent: Subject,
  outage: Outage,
  child: Subject,
  { routing, silences, reach, hasChannels }: CoverageContext,
): boolean {
  const isOver = outage.untilMs !== null;
  if ((isOver && parent.condition.isUnreachable) || isKnown(parent, outage)) return true;
  const { condition } = outage;
  // The relay that hides the parent may itself be one of the children.
  if (reach.hiding(condition) !== null) return false;
  const silence = silences.matchingSilence(condition)?.silence;
  if (silence !== undefined) return silence.kind === 'maintenance';
  // Without any channel, the children would not be notified either.
  if (hasChannels && routing.recipientsOf(condition, 'critical').length === 0) return false;
  // Repeated failures that are too short to be notified must not renew the grace period forever.
  return !isOver || outage.changedMs - child.changedMs < PARENT_WAIT_MS;
}

function isKnown({ condition: { key }, incident }: Subject, outage: Outage): boolean {
  if (incident === null) return false;
  if (incident.ack !== null) return true;
  return [...incident.ledgers.values()].some(
    (log) =>
      log.openOf(key) !== undefined ||
      (outage.untilMs !== null && log.subjects.has(key) && log.lastMs >= outage.changedMs),
  );
}

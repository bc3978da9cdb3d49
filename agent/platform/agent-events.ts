import type { EventEmitter } from 'node:events';
import type { ComplianceReport, ComplianceState, RuleEvent } from '@/common/compliance/compliance';
import type { AccountInventory } from '@/common/fleet/host-account';
import type { CheckHistoryEntry, CheckReport } from '@/common/monitoring/check-report';
import type { GroupChange } from '@/common/monitoring/detection';
import type { DocumentKind } from '@/common/protocol/node-document';
import type { CollectorTiming } from './run-schedule';

/** The agent's event bus. Listeners run synchronously and must not throw. */
export type AgentEvents = EventEmitter<{
  /** A collector's data was updated or removed. */
  collectorRan: [name: string, timing: CollectorTiming];
  /** A check ran, became stale or no longer applies. `changes` omits soft attempts. */
  checkChanged: [report: CheckReport, changes: readonly CheckHistoryEntry[]];
  /** Items of a check changed their state. `checkChanged` follows, for the whole check. */
  itemsChanged: [report: CheckReport, changes: readonly CheckHistoryEntry[]];
  groupChanged: [change: GroupChange];
  packsLoaded: [];
  /** The object is the same as before unless the accounts were read again. */
  accountsRead: [inventory: AccountInventory];
  /** A rule file ran. `changes` lists the rules whose state changed. */
  rulesRan: [changes: readonly RuleEvent[]];
  /** The state of a rule file changed, or it remediated something. */
  complianceChanged: [report: ComplianceReport, before: ComplianceState];
  /** Documents of this kind may differ from those last reported. */
  documentChanged: [kind: DocumentKind];
}>;

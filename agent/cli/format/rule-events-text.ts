import type { RuleEvent } from '@/common/compliance/compliance';
import { remediationText } from '@/common/compliance/remediation-text';
import type { Output } from '../output';
import { ruleStateText } from './rule-text';
import { timestampText } from './timestamp-text';

/** Prints one line per rule event. */
export async function printRuleEvents(events: readonly RuleEvent[], out: Output): Promise<void> {
  if (events.length === 0) {
    out.line('no events yet');
    return;
  }
  await out.table({
    columns: [
      { title: 'time (UTC)' },
      { title: 'rule' },
      { title: 'event' },
      { title: 'changes' },
      { title: 'details', flexible: true },
    ],
    rows: events.map(({ atMs, rules, rule, title, from, to, changes, text, remediated = [] }) => [
      timestampText(atMs),
      `${rules}: ${title ?? rule}`,
      `${ruleStateText(from, out)} → ${ruleStateText(to, out)}`,
      changes.join(' '),
      remediated.length > 0 ? `${remediationText(remediated)}.` : text,
    ]),
  });
}

import { type ComplianceReport, type RuleEvent, ruleNote } from '@/common/domain/compliance';

/** What happened between two runs. That rules were found as they shall be for the first time is no event. */
export function eventsOf({ id, rules }: ComplianceReport, before: ComplianceReport): RuleEvent[] {
  return rules.flatMap((rule) => {
    const from = before.rules.find(({ name }) => name === rule.name)?.state ?? 'pending';
    const isFirst = from === 'pending' && ['compliant', 'not-eligible'].includes(rule.state);
    if ((rule.state === from || isFirst) && rule.changes.length === 0) return [];
    const { name, state: to, atMs, changes } = rule;
    return [{ rules: id, rule: name, atMs, from, to, text: ruleNote(rule), changes }];
  });
}

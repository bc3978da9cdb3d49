import { type CheckState, isProblem } from '@/common/base/check-state';
import type { ComplianceState, RuleEvent } from '@/common/compliance/compliance';
import { stateLabel } from '@/common/compliance/compliance';
import { parseDifferences, remediationText } from '@/common/compliance/remediation-text';
import type { CheckHistoryEntry } from '@/common/monitoring/check-report';
import type { GroupChange } from '@/common/monitoring/detection';
import type { Report } from '@/common/protocol/report';
import { checkSubject, groupSubject, rulesSubject } from '@/server/platform/timeline/subjects';
import type { NewEntry } from '@/server/platform/timeline/timeline-store';

type Reported = Pick<NewEntry, 'kind' | 'atMs' | 'text' | 'subject' | 'summary' | 'detail'>;

const OUTPUT_LENGTH = 300;

const CHECK_CHANGES: Readonly<Record<CheckState, string>> = {
  ok: 'recovered',
  warning: 'raised a warning',
  critical: 'became critical',
  unknown: 'could not determine its status',
  pending: 'ended',
  stale: 'stopped reporting',
};

const RULE_CHANGES: Readonly<Record<Exclude<ComplianceState, 'fixed'>, string>> = {
  error: 'could not be applied',
  drifted: 'started failing',
  unknown: 'could not be checked',
  pending: 'is waiting for its next run',
  compliant: 'passes again',
  'not-eligible': 'no longer applies',
};

const FIRST_RESULTS: Readonly<Partial<Record<ComplianceState, string>>> = {
  drifted: 'fails',
  compliant: 'passes',
};

/**
 * Timeline entries for a node's reported checks, rules and groups.
 * @param generators IDs of the rule files that are generators
 */
export function monitoringEntries(
  report: Report,
  generators: ReadonlySet<string> = new Set(),
): readonly Reported[] {
  const { checkEvents, groupChanges, ruleEvents } = report;
  return [
    ...distinctEvents(checkEvents).flatMap(checkEntry),
    ...groupChanges.map(groupEntry),
    ...ruleEvents.flatMap((event) => ruleEntry(event, generators.has(event.rules))),
  ];
}

/** One event per run of a check: that of the whole check, otherwise that of one item. */
function distinctEvents(events: readonly CheckHistoryEntry[]): CheckHistoryEntry[] {
  const runOf = ({ check, atMs }: CheckHistoryEntry) => `${check} ${atMs}`;
  const runs = new Set(events.filter(({ item }) => item === undefined).map(runOf));
  return events.filter((event) => {
    const isFirst = event.item === undefined || !runs.has(runOf(event));
    runs.add(runOf(event));
    return isFirst;
  });
}

/** Only the start and end of a problem. Other events stay in the check's history. */
function checkEntry(event: CheckHistoryEntry): Reported[] {
  if (event.kind !== 'state' || isProblem(event.from) === isProblem(event.to)) return [];
  const { to, atMs, output } = event;
  const check = event.item === undefined ? event.check : `${event.check} (${event.item})`;
  const [line = ''] = output.split('\n', 1);
  const excerpt = cut(line);
  // A check that no longer runs ends as pending, and its output gives the reason.
  const isEnded = to === 'pending' && excerpt !== '';
  const text = isEnded
    ? `check ${check} is ${excerpt}`
    : `check ${check} ${to === 'warning' ? 'has a warning' : `is ${to}`}${excerpt === '' ? '' : `: ${excerpt}`}`;
  const summary = `The check ${check} ${CHECK_CHANGES[to]}`;
  const subject = checkSubject(event.check);
  return [{ kind: 'check-state', atMs, text, subject, summary, detail: excerpt }];
}

/** Drift, its end, and every change that a rule made. */
function ruleEntry(event: RuleEvent, isGenerator: boolean): Reported[] {
  const { rules, rule, title, from, to, atMs, text, changes } = event;
  const isWrong = (state: ComplianceState) => state === 'drifted' || state === 'error';
  if (isWrong(from) === isWrong(to) && changes.length === 0) return [];
  // The first audit of a node is its starting point. The compliance score summarises it.
  if (from === 'pending' && to === 'drifted' && !isGenerator && changes.length === 0) return [];
  const excerpt = text === '' ? '' : `: ${cut(text)}`;
  const hasChanged = changes.length > 0;
  const status = to === 'error' ? 'has an error' : `is ${stateLabel(to)}`;
  const name = isGenerator ? `generator ${rules}` : `rule "${title ?? rule}" of ${rules}`;
  const about = { atMs, subject: rulesSubject(rules), ...ruleWords(event, name) };
  if (isGenerator) {
    const kind = hasChanged ? 'generator-wrote' : 'generator-state';
    return [{ ...about, kind, text: `generator ${rules} ${status}${excerpt}` }];
  }
  const kind = hasChanged ? 'rule-fixed' : 'rule-state';
  return [{ ...about, kind, text: `rule ${rules} ${ruleLabel(rule, title)} ${status}${excerpt}` }];
}

/** A rule may change a host and still fail, so only a successful run is worded as its changes. */
function ruleWords(
  { from, to, text, changes, remediated = parseDifferences(text) }: RuleEvent,
  name: string,
): Pick<Reported, 'summary' | 'detail'> {
  if (to === 'fixed' && remediated.length > 0) return { summary: cut(remediationText(remediated)) };
  // Its text describes the state before the remediation.
  if (to === 'fixed') return { summary: `Remediated the ${name}` };
  const isUnsettled = changes.length > 0 && to === 'drifted';
  // Only a rule that has passed can start failing or pass again.
  const first = from === 'pending' || from === 'not-eligible' ? FIRST_RESULTS[to] : undefined;
  const change = isUnsettled ? 'is still failing after a change' : (first ?? RULE_CHANGES[to]);
  return { summary: `The ${name} ${change}`, detail: cut(text) };
}

function ruleLabel(rule: string, title: string | undefined): string {
  return title === undefined && !rule.includes(' ') ? rule : `"${title ?? rule}"`;
}

const BY: Readonly<Record<GroupChange['source'], string>> = {
  given: 'assigned by a user',
  configured: 'set in its configuration',
  detected: 'detected',
  hosting: 'reported by its hosting provider',
};

function groupEntry({ change, group, source, detector, atMs }: GroupChange): Reported {
  const by = detector === '' ? BY[source] : `${BY[source]} by ${detector}`;
  const about = { atMs, subject: groupSubject(group) };
  return change === 'added'
    ? { ...about, kind: 'group-added', text: `joined the group ${group}: ${by}` }
    : { ...about, kind: 'group-removed', text: `left the group ${group}: no longer ${by}` };
}

function cut(text: string): string {
  return text.length <= OUTPUT_LENGTH ? text : `${text.slice(0, OUTPUT_LENGTH - 1)}…`;
}

import type { Severity } from '@/common/alerting/alert';
import { checkOf, checkWord, externalSubject } from '@/common/alerting/problem-sources';
import { severityOf } from '@/common/alerting/severity-label';
import { digestOf } from '@/common/base/digest';
import { storable } from '@/common/base/text';
import { keyOf, type Labels } from '@/common/metrics/promql/vector';
import type { RuleAlert, RuleGroupStatus, RuleStatus } from '@/common/metrics/rules/rule-status';
import {
  instanceHost,
  RULE_FINGERPRINT_PREFIX,
  storedAlertSource,
} from '@/server/alerting/external-alert-queries';
import type { ExternalAlertRow } from '@/server/alerting/external-alert-store';
import type { ProblemSource } from '@/server/platform/problem-source';
import { DeployedRules } from './deployed-rules';
import { groupKey } from './rule-group-store';

const TEXT_LENGTH_MAX = 1_024;
const FAILURE_ALERT = 'EvaluationFailed';

export interface FiringAlert extends ExternalAlertRow {
  readonly severity: Severity;
  readonly labels: Labels;
}

export const ruleProblems: ProblemSource = {
  // For remote write data, `node` is the name of the token, so `instance` comes first.
  ...storedAlertSource(
    'metric-rule',
    (labels) => instanceHost(labels) || (labels.node ?? '').toLowerCase(),
  ),
  subjects: async (sql) =>
    (await new DeployedRules(sql).groups())
      .flatMap(({ rules }) => rules)
      .filter(({ type }) => type === 'alerting')
      .map(({ name }) => externalSubject('', checkOf('metric-rule', checkWord(name)))),
};

/** The firing alerts of a group by fingerprint, plus one alert if any of its rules fails. */
export function firingAlerts(group: RuleGroupStatus | undefined): Map<string, FiringAlert> {
  if (group === undefined) return new Map();
  const alerts = group.rules.flatMap((rule) => rule.alerts);
  const firing = [...alerts.filter(({ state }) => state === 'firing'), ...failureAlert(group)];
  return new Map(firing.map((alert) => rowOf(group, alert)).map((row) => [row.fingerprint, row]));
}

/** The keys of a rule's current problems. */
export function problemKeys(group: RuleGroupStatus, rule: RuleStatus): string[] {
  const fingerprints = [...firingAlerts({ ...group, rules: [rule] }).keys()];
  return fingerprints.map((fingerprint) => externalSubject(fingerprint, '').key);
}

/** Whether the rule behind an alert still exists and ran without an error. */
export function isEvaluated(alertName: string, group: RuleGroupStatus | undefined): boolean {
  const rules = (group?.rules ?? []).filter(({ name }) =>
    [name, FAILURE_ALERT].includes(alertName),
  );
  return rules.length > 0 && rules.every(({ health }) => health === 'ok');
}

function failureAlert({ file, name, rules, evaluatedMs }: RuleGroupStatus): RuleAlert[] {
  const failed = rules.find(({ health }) => health === 'err');
  if (failed === undefined) return [];
  const labels = { alertname: FAILURE_ALERT, file, group: name };
  const summary = `Rule ${failed.name} in ${file} failed: ${failed.lastError}`;
  return [
    { labels, annotations: { summary }, state: 'firing', activeAtMs: evaluatedMs, value: '1' },
  ];
}

function rowOf(group: RuleGroupStatus, alert: RuleAlert): FiringAlert {
  const { labels, annotations, activeAtMs, value } = alert;
  const { alertname = '', severity = '', ...others } = labels;
  const { summary, description, message, runbook_url: link = '' } = annotations;
  const pairs = Object.entries(others).map(([name, text]) => `${name}=${JSON.stringify(text)}`);
  const text =
    [summary, description ?? message].filter(Boolean).join(': ') ||
    `{${pairs.join(', ')}} is ${value}`;
  const entries = Object.entries(labels).map((pair) => pair.map(storable));
  return {
    fingerprint: RULE_FINGERPRINT_PREFIX + digestOf(groupKey(group) + keyOf(labels)),
    name: storable(alertname),
    severity: severityOf(severity),
    since: new Date(activeAtMs).toISOString(),
    text: storable(text.replaceAll(/\s+/g, ' ').trim().slice(0, TEXT_LENGTH_MAX)),
    labels: Object.fromEntries(entries),
    link: /^https?:\/\/\S{1,2000}$/.test(link) ? storable(link) : '',
    saidAt: new Date(group.evaluatedMs).toISOString(),
  };
}

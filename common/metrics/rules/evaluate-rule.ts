import { numberText } from '../promql/matrix-text';
import { keyOf, type Labels, withoutName } from '../promql/vector';
import { expandTemplate } from './expand-template';
import type { Rule } from './rule-file';
import type { RuleAlert } from './rule-status';
import type { TemplateContext, TemplateSample } from './template-functions';

const ALERTS_PER_RULE_MAX = 5_000;

export interface RuleResult {
  /** Number of series that the query returned. */
  readonly series: number;
  readonly alerts: readonly RuleAlert[];
  /** The recorded series, or the `ALERTS` series of an alerting rule. */
  readonly samples: readonly TemplateSample[];
}

export interface RuleContext extends TemplateContext {
  /** Maximum series; 0 for the default limit. */
  readonly limit: number;
}

/**
 * Evaluates a rule once.
 * @param previous the alerts of the last successful evaluation
 * @throws {Error} if the query fails, exceeds the limit or yields duplicate label sets
 */
export async function evaluateRule(
  rule: Rule,
  previous: readonly RuleAlert[],
  context: RuleContext,
): Promise<RuleResult> {
  const found = await context.query(rule.query);
  const series = found.length;
  const isAlerting = rule.type === 'alerting';
  const limit = Math.min(context.limit || Infinity, isAlerting ? ALERTS_PER_RULE_MAX : Infinity);
  if (series > limit) throw new Error(`${series} series exceed the limit of ${limit}`);
  if (!isAlerting) {
    const samples = found.map(({ Labels, Value }) => ({
      Labels: nonEmpty({ ...Labels, ...rule.labels, __name__: rule.name }),
      Value,
    }));
    assertDistinct(samples.map(({ Labels }) => Labels));
    return { series, alerts: [], samples };
  }
  const alerts = await nextAlerts(rule, found, previous, context);
  const samples = alerts.map(({ labels, state }) => ({
    Labels: { ...labels, __name__: 'ALERTS', alertstate: state },
    Value: 1,
  }));
  return { series, alerts, samples };
}

async function nextAlerts(
  rule: Rule,
  found: readonly TemplateSample[],
  previous: readonly RuleAlert[],
  context: TemplateContext,
): Promise<RuleAlert[]> {
  const { nowMs } = context;
  const unmatched = new Map(previous.map((alert) => [keyOf(alert.labels), alert]));
  const alerts: RuleAlert[] = [];
  for (const sample of found) {
    const own = await expandAll(rule.labels, sample, context);
    const labels = nonEmpty({ ...withoutName(sample.Labels), ...own, alertname: rule.name });
    const before = unmatched.get(keyOf(labels));
    unmatched.delete(keyOf(labels));
    const activeAtMs = before?.activeAtMs ?? nowMs;
    alerts.push({
      labels,
      annotations: await expandAll(rule.annotations, sample, context),
      state: nowMs - activeAtMs >= rule.forMs ? 'firing' : 'pending',
      activeAtMs,
      value: numberText(sample.Value),
    });
  }
  assertDistinct(alerts.map(({ labels }) => labels));
  for (const alert of unmatched.values()) {
    const keepFiringSinceMs = alert.keepFiringSinceMs ?? nowMs;
    if (alert.state === 'firing' && nowMs - keepFiringSinceMs < rule.keepFiringForMs) {
      alerts.push({ ...alert, keepFiringSinceMs });
    }
  }
  return alerts;
}

async function expandAll(
  templates: Labels,
  sample: TemplateSample,
  context: TemplateContext,
): Promise<Labels> {
  const entries: [string, string][] = [];
  for (const [name, text] of Object.entries(templates)) {
    entries.push([name, await expandTemplate(text, sample, context)]);
  }
  return Object.fromEntries(entries);
}

function nonEmpty(labels: Labels): Labels {
  return Object.fromEntries(Object.entries(labels).filter(([, value]) => value !== ''));
}

function assertDistinct(labelSets: readonly Labels[]): void {
  if (new Set(labelSets.map(keyOf)).size === labelSets.length) return;
  throw new Error('multiple series have the same labels after the rule labels are applied');
}

// Covers: server/metric-rules
/** OpsBro evaluates a rule file, and `promtool test rules` must expect the same alerts and series. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { numberText } from '@/common/metrics/promql/matrix-text';
import type { Labels } from '@/common/metrics/promql/vector';
import { parseRuleFile, type RuleGroup } from '@/common/metrics/rules/rule-file';
import type { RuleGroupStatus } from '@/common/metrics/rules/rule-status';
import { evaluateGroup } from '@/server/metric-rules/evaluate-group';
import { RuleRecorder } from '@/server/metric-rules/rule-recorder';
import { MemorySamples } from '../common/metrics/promql/memory-samples';
import { FakeClock } from '../support/fake-clock';
import { hasPrograms } from './support/service-program';

const PROMTOOL = '/usr/bin/promtool';
const FILE = resolve('tests/fixtures/prometheus/rules.yaml');
const MINUTES = 14;

const INPUT: readonly (readonly [Labels, readonly number[]])[] = [
  [
    { __name__: 'up', instance: 'web.example.org:9100' },
    [1, 0, 0, 1, 0, 0, 0, 0, 1, 1, 1, 1, 1, 1],
  ],
  [{ __name__: 'up', instance: 'db:9100' }, [0, 0, 0, 0, 0, 1, 1, 1, 1, 1, 1, 1, 1, 1]],
  [
    { __name__: 'queue', name: 'mail' },
    [0.000_123, 0.5, 59, 61, 999, 1_024, 3_725, 98_765.4, 1_234_567, 4e12, 0, -2_500, 1, 1],
  ],
];

function selector({ __name__: name, ...labels }: Labels): string {
  return `${name}{${Object.entries(labels).map(([label, value]) => `${label}="${value}"`)}}`;
}

async function expectations(group: RuleGroup) {
  const store = new MemorySamples();
  for (const [labels, values] of INPUT) {
    for (const [minute, value] of values.entries()) store.add(labels, minute * 60_000, value);
  }
  const recorder = new RuleRecorder(store);
  const deps = { prometheus: store, clock: new FakeClock(0), origin: '' };
  const alerts = [];
  const series = [];
  let previous: RuleGroupStatus | undefined;
  for (let minute = 0; minute < MINUTES; minute++) {
    const nowMs = minute * 60_000;
    previous = await evaluateGroup(deps, group, {
      nowMs,
      previous,
      record: recorder.record.bind(recorder),
    });
    expect(previous.rules.map(({ lastError }) => lastError).join('')).toBe('');
    for (const rule of previous.rules.filter(({ type }) => type === 'alerting')) {
      const firing = rule.alerts.filter(({ state }) => state === 'firing');
      const expected = firing.map((one) => ({
        exp_labels: one.labels,
        exp_annotations: one.annotations,
      }));
      alerts.push({ eval_time: `${minute}m`, alertname: rule.name, exp_alerts: expected });
    }
    const expr = '{__name__=~"ALERTS|.+:.+"}';
    const outcome = await store.query(expr, { startMs: nowMs, stepMs: 0, count: 1 });
    const found = (outcome.kind === 'vector' ? outcome.series : []).map(({ labels, values }) => ({
      labels: selector(labels),
      value: values[0],
    }));
    series.push({ eval_time: `${minute}m`, expr, exp_samples: found });
  }
  return { alert_rule_test: alerts, promql_expr_test: series };
}

test.runIf(hasPrograms(PROMTOOL))(
  'alerts, templates and recorded series agree with promtool',
  async () => {
    const [group] = parseRuleFile('rules.yaml', readFileSync(FILE, 'utf8'));
    const expected = await expectations(group as RuleGroup);
    const fired = expected.alert_rule_test.filter(({ exp_alerts }) => exp_alerts.length > 0);
    expect(new Set(fired.map(({ alertname }) => alertname)).size).toBe(4);
    const input = INPUT.map(([labels, values]) => ({
      series: selector(labels),
      values: values.map(numberText).join(' '),
    }));
    const directory = mkdtempSync(join(tmpdir(), 'opsbro-rules-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const file = join(directory, 'test.json');
    writeFileSync(
      file,
      JSON.stringify({
        rule_files: [FILE],
        tests: [{ interval: '1m', input_series: input, ...expected }],
      }),
    );
    const { stdout, stderr } = spawnSync(PROMTOOL, ['test', 'rules', file], { encoding: 'utf8' });
    expect(stderr).toBe('');
    expect(stdout).toContain('SUCCESS');
  },
);

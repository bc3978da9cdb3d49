import { describe, expect, test } from 'vitest';
import { compileCheck } from '@/agent/monitoring/checks/compiled-check';
import { explainCheck } from '@/agent/monitoring/checks/explain-check';
import { rowsOf, type ValueLine, valueLineOf } from '@/app/_components/chart/value-line';
import { valueSpecOf } from '@/app/_components/chart/value-spec';
import { fromJson } from '@/common/expression/json';
import { scopeOf, treeScope } from '@/common/expression/scope';
import type { Range, SeriesRow } from '@/common/metrics/range';
import type { CheckReport } from '@/common/monitoring/check-report';
import { checkFile, language } from '../agent/monitoring/checks/check-file';
import { surroundings } from '../common/expression/evaluator';

const plain = (tree: Parameters<typeof fromJson>[0]) =>
  treeScope(fromJson(tree), () => ({ source: 'a test' }));

const collector = plain({
  memory: { phys_used: 93 },
  cpustats: { idle: 4 },
  loadaverage: { load5: 8 },
  system: { cpu_count: 4 },
  diskusage: { '/': { pct_used: 97 }, '/var': { pct_used: 12 } },
});
const parameters = plain({ critical: 95, warning: 90 });

/** Uses the agent's real explanation, in the form that the UI receives. */
async function lineOf(text: string): Promise<ValueLine | undefined> {
  const check = compileCheck(checkFile('memory', text), language);
  const report = { state: 'warning' } as CheckReport;
  const { parts } = await explainCheck(
    { check, report, items: { all: () => [] } },
    {
      ofCheck: () => (variables) => ({
        ...surroundings(),
        scope: scopeOf({ collector, parameters, variables }),
      }),
    },
  );
  return valueLineOf(parts);
}

describe('the value behind an alert', () => {
  test('is the series that its conditions compare, with both thresholds', async () => {
    const line = await lineOf(`summary: s
critical_if: "{{collector.memory.phys_used}} >= {{parameters.critical}}"
warning_if: "{{collector.memory.phys_used}} >= {{parameters.warning}}"`);
    expect(line?.path).toBe('memory.phys_used');
    expect(line?.of(93)).toBe(93);
    expect(line?.thresholds).toEqual([
      { name: 'critical', value: 95 },
      { name: 'warning', value: 90 },
    ]);
  });

  test('is resolved through a variable and computed as in the check', async () => {
    const line = await lineOf(`summary: s
variables:
  used: "100 - {{collector.cpustats.idle}}"
critical_if: "{{variables.used}} >= 95"`);
    expect(line?.path).toBe('cpustats.idle');
    expect(line?.of(4)).toBe(96);
    expect(line?.thresholds).toEqual([{ name: 'critical', value: 95 }]);
  });

  test('uses the current value of a second operand', async () => {
    const line = await lineOf(`summary: s
variables:
  each: "{{collector.loadaverage.load5}} / {{collector.system.cpu_count}}"
critical_if: "{{variables.each}} >= 2"`);
    expect(line?.path).toBe('loadaverage.load5');
    expect(line?.of(8)).toBe(2);
  });

  test('includes every series of a maximum', async () => {
    const line = await lineOf(`summary: s
critical_if: "max({{collector.diskusage.*.pct_used}}) >= 95"`);
    const rows = ['diskusage./.pct_used', 'diskusage./var.pct_used', 'diskusage./.free'];
    const found = rowsOf(
      rows.map((path) => ({ path }) as SeriesRow),
      line?.path ?? '',
    );
    expect(found.map(({ path }) => path)).toEqual(rows.slice(0, 2));
  });

  test('is undefined without a numeric comparison', async () => {
    expect(await lineOf('summary: s\ncritical_if: "False"')).toBeUndefined();
  });
});

test('a chart of free capacity is inverted to show usage, including its extremes', () => {
  const series = { metric: 'cpustats.idle', labels: {}, path: 'cpustats.idle', unit: 'percent' };
  const spec = valueSpecOf(
    'linux.cpu',
    {
      path: 'cpustats.idle',
      of: (idle) => 100 - idle,
      thresholds: [{ name: 'critical', value: 95 }],
    },
    [series as unknown as SeriesRow],
  );
  const range = {
    buckets: 2,
    series: [{ ...series, mean: [10, null], min: [2, null], max: [30, null] }],
  } as unknown as Range;
  const [used, threshold] = spec?.prepare(range) ?? [];
  expect(used).toMatchObject({ mean: [90, null], min: [70, null], max: [98, null] });
  expect(threshold).toMatchObject({ mean: [95, 95], role: 'reference' });
});

import { z } from 'zod';
import type { LocalClient, RenderedSeries } from '@/agent/api/local/local-client';
import type { LocalMetric } from '@/agent/metrics/metric-api';
import { formatValue } from '@/common/base/format';
import type { DashboardPanel } from '@/common/metrics/dashboard';
import { panelRows } from '@/common/metrics/panel-rows';
import { defineCommand } from '../../define-command';
import { dashboardsOf, findDashboard } from '../../find-dashboard';
import { sparkText } from '../../format/spark-text';
import { jsonOption } from '../../json-option';
import type { Output } from '../../output';
import { rangeOptions } from '../../range-options';
import { packsOption, readPacks } from '../../read-packs';

/** The width left beside a name and four numbers. */
const POINTS = 48;
const BAR = 24;

export default defineCommand({
  path: 'dashboards show',
  summary: 'Draw a dashboard from local metrics.',
  options: {
    ...rangeOptions,
    from: rangeOptions.from.default('-1h'),
    packs: packsOption,
    json: jsonOption,
  },
  arguments: { name: z.string().describe('A dashboard, such as linux.linux, or linux.') },
  async run(given) {
    const { options, out, arguments: wanted } = given;
    const descriptor = findDashboard(dashboardsOf((await readPacks(given)).tree), wanted.name);
    const agent = await given.agent();
    const metrics = await agent.metrics.list('');
    const range = { from: options.from, until: options.until };
    const panels: ShownPanel[] = [];
    for (const panel of descriptor.panels)
      panels.push(await readPanel(agent, panel, metrics, range));
    if (options.json) {
      out.json({ ...descriptor, panels });
      return 0;
    }
    out.line(
      `${out.paint('bold', descriptor.title)} ${out.paint('dim', `${range.from} to ${range.until}`)}`,
    );
    for (const panel of panels) await draw(panel, out);
    return 0;
  },
});

interface ShownPanel extends Pick<DashboardPanel, 'title' | 'kind'> {
  readonly unit: LocalMetric['unit'];
  readonly lines: readonly {
    readonly label: string;
    readonly values: readonly (number | null)[];
  }[];
}

async function readPanel(
  agent: LocalClient,
  panel: DashboardPanel,
  metrics: readonly LocalMetric[],
  range: Parameters<LocalClient['metrics']['render']>[1],
): Promise<ShownPanel> {
  const lines = panelRows(panel, metrics);
  const targets = lines.map(({ row }) => row.name);
  const found = targets.length === 0 ? [] : await agent.metrics.render(targets, range, POINTS);
  const unit = panel.unit ?? lines[0]?.row.unit ?? 'count';
  return {
    title: panel.title,
    kind: panel.kind,
    unit,
    lines: lines.map(({ label, row }) => ({ label, values: valuesOf(found, row.name) })),
  };
}

function valuesOf(found: readonly RenderedSeries[], name: string): readonly (number | null)[] {
  return found.find(({ target }) => target === name)?.datapoints.map(([value]) => value) ?? [];
}

async function draw({ title, kind, unit, lines }: ShownPanel, out: Output): Promise<void> {
  out.line();
  out.line(out.paint('bold', title));
  if (lines.length === 0) {
    out.line(out.paint('dim', 'not available on this host'));
    return;
  }
  const last = (values: readonly (number | null)[]) => values.findLast((value) => value !== null);
  const most = unit === 'percent' ? 100 : Math.max(...lines.map(({ values }) => last(values) ?? 0));
  await out.table({
    columns: ['line', '', 'last', 'min', 'max'].map((name, index) =>
      index < 2 ? { title: name } : { title: name, align: 'right' },
    ),
    rows: lines.map(({ label, values }) => {
      const known = values.filter((value) => value !== null);
      const now = last(values) ?? null;
      const ends = known.length === 0 ? [null, null] : [Math.min(...known), Math.max(...known)];
      const drawing = kind === 'bar' ? barText(now, most) : sparkText(values);
      return [label, drawing, ...[now, ...ends].map((value) => formatValue(value, unit))];
    }),
  });
}

function barText(value: number | null, most: number): string {
  const full = value === null || most <= 0 ? 0 : Math.round((BAR * Math.min(value, most)) / most);
  return `${'█'.repeat(full)}${'░'.repeat(BAR - full)}`;
}

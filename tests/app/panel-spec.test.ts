import { expect, test } from 'vitest';
import { panelSpec } from '@/app/(dashboard)/dashboards/_components/panel-spec';
import type { DashboardPanel } from '@/common/metrics/dashboard';
import type { Range, SeriesRow } from '@/common/metrics/range';
import { upTo } from '../support/up-to';

test('a panel draws all its series and cycles the colours', () => {
  const panel = { title: 'Cores', series: [{ metric: 'cpu.usage', labels: {}, name: '' }] };
  const series = upTo(10).map((core) => ({
    metric: 'cpu.usage',
    labels: { core: `${core}` },
    path: `cpu.${core}.usage`,
  }));
  const spec = panelSpec(panel as DashboardPanel, series as unknown as SeriesRow[]);
  const lines = spec?.prepare({ series } as unknown as Range);
  expect(lines?.map(({ colour }) => colour)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 1, 2]);
});

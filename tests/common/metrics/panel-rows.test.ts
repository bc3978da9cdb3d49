import { expect, test } from 'vitest';
import { panelRows } from '@/common/metrics/panel-rows';

const ROWS = [
  { metric: 'diskusage.pct_used', labels: { mount: '/' }, path: 'diskusage./.pct_used' },
  { metric: 'diskusage.pct_used', labels: { mount: '/var' }, path: 'diskusage./var.pct_used' },
  { metric: 'cpustats.%user', labels: { cpu: 'cpu_all' }, path: 'cpustats.cpu_all.%user' },
  { metric: 'cpustats.%user', labels: { cpu: 'cpu_0' }, path: 'cpustats.cpu_0.%user' },
];

const shown = (series: Parameters<typeof panelRows>[0]['series']) =>
  panelRows({ series }, ROWS).map(({ row, label }) => [row.path, label]);

test('a panel shows each series of its metric, named by its distinguishing labels', () => {
  expect(shown([{ metric: 'diskusage.pct_used', labels: {}, name: '' }])).toEqual([
    ['diskusage./.pct_used', '/'],
    ['diskusage./var.pct_used', '/var'],
  ]);
});

test('labels and paths select one series, named by the panel', () => {
  const all = { metric: 'cpustats.%user', labels: { cpu: 'cpu_all' }, name: 'user' };
  expect(shown([all, { path: 'diskusage./var.pct_used', name: '' }])).toEqual([
    ['cpustats.cpu_all.%user', 'user'],
    ['diskusage./var.pct_used', '/var'],
  ]);
});

test('a metric that the node lacks has no line', () => {
  expect(shown([{ metric: 'redis.clients', labels: {}, name: 'clients' }])).toEqual([]);
});

import { expect, test } from 'vitest';
import { findMetrics } from '@/app/_components/find-metrics';

const METRICS = ['cpustats.%user', 'memory.swap_used'].map((metric) => ({
  metric,
  help: '',
  labels: {},
}));

test.each([
  ['cpustats.user', 'cpustats.%user'],
  ['cpustats.%user', 'cpustats.%user'],
  ['%user', 'cpustats.%user'],
  ['cpustats_user', 'cpustats.%user'],
  ['Memory_swap_used', 'memory.swap_used'],
])('a search for %s finds %s', (query, metric) => {
  expect(findMetrics(METRICS, query)).toMatchObject([{ metric }]);
});

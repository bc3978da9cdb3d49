import { expect, test } from 'vitest';
import { dashboardDescriptorOf, validateDashboard } from '@/agent/packs/dashboard-descriptor';
import { dashboardDescriptor } from '@/common/metrics/dashboard';
import { checkFile } from '../monitoring/checks/check-file';

function fileOf(text: string, isOriginal = false) {
  const file = checkFile('home', text);
  return { ...file, kind: 'dashboards' as const, root: isOriginal ? 'dashboard' : undefined };
}

const fault = (text: string) => validateDashboard(fileOf(text));
const panel = (words: string) => `title: T\npanels:\n  - { title: P, ${words} }\n`;

test('a panel needs only its content; other fields have defaults', () => {
  const card = dashboardDescriptorOf(
    fileOf(panel('series: [{ metric: cpustats.%user, labels: { cpu: 0 } }]')),
  );
  expect(card).toEqual({
    id: 'test.home',
    name: 'home',
    pack: 'test',
    level: 'core',
    path: '/packs/test/checks/home.yaml',
    title: 'T',
    group: '',
    panels: [
      {
        title: 'P',
        help: '',
        kind: 'line',
        unit: null,
        series: [{ metric: 'cpustats.%user', labels: { cpu: '0' }, name: '' }],
      },
    ],
    leftOut: [],
  });
  expect(dashboardDescriptor.parse(card)).toEqual(card);
});

test.each([
  ['title: T\n', /panels/],
  [panel('series: []'), /panels\.0\.series: expected at least 1 in the list/],
  [panel('series: [{ metric: memory }]'), /expected a collector and its keys/],
  [panel('series: [{ metric: memory.x, colour: red }]'), /a dashboard has no colour/],
  [panel('kind: pie, series: [{ metric: memory.x }]'), /panels\.0\.kind: .*line.*bar/],
  [panel('unit: furlongs, series: [{ metric: memory.x }]'), /panels\.0\.unit/],
])('%s is rejected with its position', (text, words) => {
  expect(fault(text)).toMatch(words);
  expect(fault(text)).toMatch(/^\/packs\/test\/checks\/home\.yaml:/);
});

const ORIGINAL = `
title: Linux
vertical_split:
  - horizontal_split:
      - donut: { title: Memory, value: "{{collector.memory.phys_used}}", unit: "%" }
      - horizontal_chart: { title: Load, value: "{{collector.loadaverage.load1}}", unit: "" }
  - horizontal_gauge:
      title: Disk
      value: "{{collector.diskusage./.pct_used}}"
      unit: "%"
  - text: { title: Ratio, value: "(1.0 * {{collector.redis.used_memory_rss}} ) / {{collector.redis.x}}" }
  - pie: { title: Odd }
`;

test('original-format single values are shown, and unsupported items are named', () => {
  const card = dashboardDescriptorOf(fileOf(ORIGINAL, true));
  expect(card.title).toBe('Linux');
  expect(card.panels).toMatchObject([
    { title: 'Memory', kind: 'bar', unit: 'percent', series: [{ path: 'memory.phys_used' }] },
    { title: 'Load', kind: 'line', unit: null, series: [{ path: 'loadaverage.load1' }] },
    { title: 'Disk', kind: 'bar', unit: 'percent', series: [{ path: 'diskusage./.pct_used' }] },
  ]);
  expect(card.leftOut).toEqual([
    expect.stringMatching(/^Panel "Ratio" uses an expression, .*\.$/),
    'Unsupported panel type pie.',
  ]);
  expect(dashboardDescriptor.parse(card)).toEqual(card);
});

test('an original-format dashboard without panels is rejected at any depth', () => {
  let deep: unknown = [];
  for (let depth = 0; depth < 10_000; depth += 1) deep = { vertical_split: [deep] };
  const file = { ...fileOf('title: x', true), document: deep };
  expect(validateDashboard(file)).toMatch(/expected panels under vertical_split/);
});

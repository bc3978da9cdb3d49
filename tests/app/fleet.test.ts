import { expect, test } from 'vitest';
import { counterOf } from '@/app/_components/counter';
import { fillShortGaps } from '@/app/(dashboard)/_components/fill-short-gaps';
import {
  byGroup,
  diskText,
  fleetDensity,
  vitalsText,
} from '@/app/(dashboard)/_components/fleet-view';
import { moodOf } from '@/app/(dashboard)/_components/health-status';
import { inHeldOrder, mergeRows } from '@/app/(dashboard)/_components/merge-rows';
import { noProblemsText } from '@/app/(dashboard)/_components/prepare-attention';
import { latestOf, vitalsHistory } from '@/app/(dashboard)/_components/vitals-history';
import { CHECK_STATES_BY_RANK, checkCountText, NO_CHECKS } from '@/common/base/check-counts';
import { type NodeRow, STALE_AFTER_MS } from '@/common/fleet/node';
import { currentHealth } from '@/common/fleet/node-health';
import type { Range, RangeSeries } from '@/common/metrics/range';
import { attentionOfCheck, attentionOfNode } from '@/common/monitoring/attention';

const NOW_MS = 1_800_000_000_000;

function node(id: string, over: Partial<NodeRow> = {}): NodeRow {
  return {
    id,
    name: id,
    hostname: id,
    groups: [],
    memberOf: [],
    lastReportMs: NOW_MS - 1_000,
    peers: null,
    vitals: {
      cpuPercent: 12.4,
      memoryPercent: 45,
      memoryTotalBytes: 2 ** 33,
      diskPercent: null,
      diskTotalBytes: null,
      diskUsedBytes: null,
      diskMount: null,
      load1: 0.5,
      cpuCount: 2,
      uptimeSeconds: 60,
    },
    os: null,
    agentVersion: '0.1.0',
    collectorsFailing: 0,
    collectorsUnconfigured: 0,
    serverAlert: null,
    unreachableBehind: null,
    maintenance: null,
    checks: NO_CHECKS,
    admission: 'active',
    health: { state: 'healthy', handling: null },
    clockSkewMs: null,
    ...over,
  };
}

test('an update replaces its row and preserves the identity of the others', () => {
  const shown = [node('a'), node('b')];
  const update = node('b', { lastReportMs: NOW_MS });
  const merged = mergeRows(shown, [update]);
  expect(merged[0]).toBe(shown[0]);
  expect(merged[1]).toBe(update);
});

test('a new node is inserted in name order', () => {
  const merged = mergeRows([node('a'), node('c')], [node('b')]);
  expect(merged.map(({ id }) => id)).toEqual(['a', 'b', 'c']);
});

test('under the pointer, rows keep their place, and a new one fills the place of one that left', () => {
  const rows = inHeldOrder([node('new'), node('c'), node('a')], ['a', 'b', 'c', 'd']);
  expect(rows.map(({ id }) => id)).toEqual(['a', 'new', 'c']);
});

test('an outdated row, as after a reconnect, is ignored', () => {
  const shown = [node('a', { lastReportMs: NOW_MS })];
  expect(mergeRows(shown, [node('a', { lastReportMs: NOW_MS - 5_000 })])).toEqual(shown);
});

test('a node has no data as soon as its report is overdue, whatever its last health', () => {
  const laterMs = NOW_MS + STALE_AFTER_MS;
  const silenced = node('a', { health: { state: 'critical', handling: 'silenced' } });
  expect(currentHealth(silenced, NOW_MS)).toBe(silenced.health);
  for (const one of [node('a'), silenced])
    expect(currentHealth(one, laterMs)).toEqual({ state: 'no-data', handling: null });
  const down = node('a', { health: { state: 'down', handling: 'acknowledged' } });
  expect(currentHealth(down, laterMs)).toBe(down.health);
});

test('the order of check states, whose ranks are stored, does not change', () => {
  expect(CHECK_STATES_BY_RANK.join()).toBe('critical,warning,unknown,stale,pending,ok');
});

/** `critical silenced`, each counted once. */
const counted = (...all: string[]) =>
  all
    .map((one) => one.split(' '))
    .map(([state, handling = null]) => ({ state, handling, count: 1 }));

test.each([
  [['critical'], 1, 'critical', false],
  [['pending', 'ok'], 0, 'ok', false],
  [['pending'], 0, 'pending', false],
  [['unknown', 'stale'], 2, 'unknown', false],
  [['warning', 'critical silenced', 'ok'], 1, 'warning', false],
  [['critical silenced', 'ok'], 0, 'critical', true],
  [[], 0, undefined, undefined],
])('a counter of %j shows %i as %s', (all, count, kind, isMuted) => {
  const { attention, look } = counterOf(counted(...all));
  expect([attention, look?.kind, look?.isMuted]).toEqual([count, kind, isMuted]);
});

test('the verb of a count agrees with its number', () => {
  expect(counterOf(counted('needs-setup')).text).toBe('1 needs set-up');
  expect(counterOf(counted('needs-setup', 'needs-setup')).text).toBe('2 need set-up');
});

test('no total includes checks that may turn out not to apply', () => {
  expect(counterOf(counted('pending', 'ok'))).toMatchObject({ total: 1, text: '1 pending' });
  expect(checkCountText(22, 3)).toBe('22 checks, 3 of them pending');
});

test.each([
  [['healthy', 'pending'], 'ok'],
  [['healthy', 'down'], 'critical'],
  [['healthy', 'no-data'], 'critical'],
  [['healthy', 'stale'], 'warning'],
  [['healthy', 'unknown'], 'warning'],
  [['down maintenance', 'warning'], 'warning'],
  [['healthy', 'down maintenance'], 'handled'],
  [['pending', 'ok'], 'unknown'],
])('the wall display of %j is %s', (all, mood) => {
  expect(moodOf(counted(...all))).toBe(mood);
});

test.each([
  ['jitter', '12.45', '12345'],
  ['a longer interval', '0..3..6..9', '0123456789'],
  ['an outage', '123........78', '123........78'],
  ['a changing interval', '0..3456', '0123456'],
  ['one sample in 90 seconds', '1........1........1........1', '1'.repeat(28)],
  ['an outage between the only samples', '1........6', '1........6'],
  ['missing ends', '..34..', '..34..'],
])('a sparkline has a gap only where data is lost: %s', (_, given, drawn) => {
  const valuesOf = (text: string) =>
    [...text].map((digit) => (digit === '.' ? null : Number(digit)));
  expect(fillShortGaps(valuesOf(given), 10_000)).toEqual(valuesOf(drawn));
});

test('a check that fails on many nodes is listed once', () => {
  const problem = { nodeId: 'a', nodeName: 'a', sinceMs: 5, output: '97 % used', handling: null };
  const memory = { ...problem, check: 'linux.memory', nodes: 300 };
  expect(attentionOfCheck({ ...memory, state: 'critical' })).toMatchObject({
    kind: 'check-critical',
    nodes: 300,
    text: 'linux.memory is critical: 97 % used',
  });
  expect(attentionOfCheck({ ...memory, state: 'stale' }).kind).toBe('check-unknown');
});

test('a node is listed in each of its groups, with ungrouped nodes last', () => {
  const fleet = [node('a', { groups: ['web', 'par'] }), node('b'), node('c', { groups: ['web'] })];
  const groups = byGroup(fleet).map(({ name, nodes }) => [name, nodes.map(({ id }) => id)]);
  expect(groups).toEqual([
    ['par', ['a']],
    ['web', ['a', 'c']],
    ['ungrouped', ['b']],
  ]);
});

test('unknown node values are not shown as zero', () => {
  expect(vitalsText(node('a'))).toBe('CPU 12.4 %, memory 45 %, disk —');
});

test('clock skew over 30 s needs attention while the node reports', () => {
  const fleet = [
    node('right', { clockSkewMs: -30_000 }),
    node('behind', { clockSkewMs: -31_000 }),
    node('silent', { clockSkewMs: 7_200_000, lastReportMs: 0 }),
    node('ahead', { clockSkewMs: 7_200_000 }),
  ];
  const told = fleet
    .flatMap((one) => attentionOfNode(one, NOW_MS))
    .filter(({ kind }) => kind === 'clock-skew');
  expect(told.map(({ nodeId, text }) => [nodeId, text])).toEqual([
    ['behind', 'clock is 31 s behind the server'],
    ['ahead', 'clock is 2 h ahead of the server'],
  ]);
});

test('the fleet is not shown as healthy while a node has not reported', () => {
  expect(noProblemsText({ live: 1, pending: 0 })).toBe(
    'No problems. All nodes are reporting, and no checks or collectors are failing.',
  );
  expect(noProblemsText({ live: 1, pending: 1 })).toBe(
    'No problems so far. 1 node has not reported yet.',
  );
});

test('the disk caption shows the used bytes, or else the total size', () => {
  const { vitals } = node('a');
  const disk = { ...vitals, diskPercent: 29, diskTotalBytes: 250 * 2 ** 30 };
  expect(diskText({ ...disk, diskUsedBytes: 30 * 2 ** 30 })).toBe('30 GiB used');
  expect(diskText(disk)).toBe('of 250 GiB');
  expect(diskText(vitals)).toBe('');
});

test('one node is a card, some are tiles, hundreds are cells', () => {
  expect([1, 2, 48, 49, 300].map(fleetDensity)).toEqual([
    'cards',
    'tiles',
    'tiles',
    'cells',
    'cells',
  ]);
});

function series(metric: string, mean: RangeSeries['mean'], of = ''): RangeSeries {
  const labels = { of };
  const text = { metric, labels, path: metric, unit: 'percent', kind: 'gauge' } as const;
  return { ...text, seriesId: 1, mean, min: mean, max: mean };
}

function range(...all: RangeSeries[]): Range {
  const buckets = all[0]?.mean.length ?? 0;
  return { firstMs: 0, stepMs: 60_000, buckets, resolution: 'samples', series: all };
}

test('CPU usage is the non-idle share, and gaps are preserved', () => {
  const { cpu, memory } = vitalsHistory(range(series('cpustats.%idle', [90, null, 25])));
  expect(cpu).toEqual([10, null, 75]);
  expect(memory).toEqual([null, null, null]);
});

test('traffic is the sum of all interfaces, with a gap only where none has a value', () => {
  const { received } = vitalsHistory(
    range(
      series('networktraffic.recv_bytes/s', [1, 2, null], 'eth0'),
      series('networktraffic.recv_bytes/s', [10, null, null], 'eth1'),
    ),
  );
  expect(received).toEqual([11, 2, null]);
});

test('a new node shows its first minutes instead of an empty 15-minute range', () => {
  const nothing = Array.from({ length: 13 }, () => null);
  const young = vitalsHistory(range(series('memory.phys_used', [...nothing, 5, 6])));
  expect(young.spanMs).toBe(3 * 60_000);
  expect(young.memory).toEqual([null, 5, 6]);

  const grown = vitalsHistory(range(series('memory.phys_used', [4, ...nothing, 6])));
  expect(grown.spanMs).toBe(15 * 60_000);
  expect(grown.memory).toHaveLength(15);
});

test('the fleet table shows the same period for a new node as for any other', () => {
  const nothing = Array.from({ length: 13 }, () => null);
  const { cpuOfRange } = vitalsHistory(range(series('cpustats.%idle', [...nothing, 90, 80])));
  expect(cpuOfRange).toEqual([...nothing, 10, 20]);
});

test('the bucket that is still being filled does not hide the value before it', () => {
  expect(latestOf([1, 2, null])).toBe(2);
  expect(latestOf([1, null, null, null])).toBeNull();
  expect(latestOf([])).toBeNull();
});

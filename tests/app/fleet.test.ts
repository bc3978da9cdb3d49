import { expect, test } from 'vitest';
import { counterOf } from '@/app/_components/counter';
import { healthOf } from '@/app/_components/ui/health-of';
import { fillShortGaps } from '@/app/(dashboard)/_components/fill-short-gaps';
import {
  byGroup,
  checksText,
  countStatuses,
  diskText,
  fleetDensity,
  nodeKind,
  vitalsText,
} from '@/app/(dashboard)/_components/fleet-view';
import { moodOf, nodeCounterStatus } from '@/app/(dashboard)/_components/health-status';
import { mergeRows } from '@/app/(dashboard)/_components/merge-rows';
import { noProblemsText } from '@/app/(dashboard)/_components/prepare-attention';
import { latestOf, vitalsHistory } from '@/app/(dashboard)/_components/vitals-history';
import { countsOf, NO_CHECKS } from '@/common/base/check-counts';
import { type NodeRow, STALE_AFTER_MS } from '@/common/fleet/node';
import type { Range, RangeSeries } from '@/common/metrics/range';
import { attentionOf } from '@/common/monitoring/attention';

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

test('an outdated row, as after a reconnect, is ignored', () => {
  const shown = [node('a', { lastReportMs: NOW_MS })];
  expect(mergeRows(shown, [node('a', { lastReportMs: NOW_MS - 5_000 })])).toEqual(shown);
});

test('a non-reporting node is stale regardless of its collector states', () => {
  const silent = { lastReportMs: NOW_MS - STALE_AFTER_MS - 1, collectorsFailing: 3 };
  expect(nodeKind(node('a', silent), NOW_MS)).toBe('stale');
  expect(nodeKind(node('a', { collectorsFailing: 1 }), NOW_MS)).toBe('warning');
  expect(nodeKind(node('a', { lastReportMs: null }), NOW_MS)).toBe('pending');
  expect(nodeKind(node('a'), NOW_MS)).toBe('ok');
});

test('the worst check of a reporting node takes precedence over its collectors', () => {
  const of = (...counts: number[]) =>
    nodeKind(node('a', { checks: countsOf(counts), collectorsFailing: 1 }), NOW_MS);
  expect([of(1, 2), of(0, 1), of(0, 0, 1, 1), of(0, 0, 0, 1)]).toEqual([
    'critical',
    'warning',
    'unknown',
    'stale',
  ]);
  const well = node('a', { checks: countsOf([0, 0, 0, 0, 3, 5]) });
  expect(nodeKind(well, NOW_MS)).toBe('ok');
  expect(checksText(well)).toBe('3 pending, 5 OK');
  expect(checksText(node('a'))).toBe('');
});

test('a node whose checks are all pending is not shown as healthy', () => {
  expect(nodeKind(node('a', { checks: { ...NO_CHECKS, pending: 9 } }), NOW_MS)).toBe('pending');
});

test('a zero on the overview is green only if there are results behind it', () => {
  const of = (counts: Partial<typeof NO_CHECKS>) => counterOf({ ...NO_CHECKS, ...counts }).kind;
  expect(of({ critical: 1 })).toBe('critical');
  expect(of({ ok: 7, pending: 2 })).toBe('ok');
  expect(of({ pending: 9 })).toBe('pending');
  expect(of({ unknown: 5, stale: 1 })).toBe('unknown');
  expect(of({ ok: 9, warning: 1 })).toBe('warning');
  expect(of({})).toBeUndefined();

  const reportedAt = (lastReportMs: number | null) =>
    nodeCounterStatus(countStatuses([node('a', { lastReportMs })], NOW_MS));
  expect([NOW_MS, 0, null].map(reportedAt)).toEqual(['ok', 'critical', 'pending']);
});

test('the wall display is not all good while a monitor has a problem without an incident', () => {
  const having = (source: string, state: string) => ({
    [source]: { ...NO_CHECKS, ok: 1, [state]: 1 },
  });
  expect(moodOf(['ok'], having('monitors', 'pending'))).toBe('ok');
  expect(moodOf(['ok'], having('monitors', 'critical'))).toBe('critical');
  expect(moodOf(['ok'], having('monitors', 'stale'))).toBe('warning');
  expect(moodOf(['ok'], having('metricRules', 'unknown'))).toBe('warning');
  expect(moodOf(['ok'], having('alerts', 'warning'))).toBe('warning');
  expect(moodOf(['ok', 'stale'], having('monitors', 'ok'))).toBe('critical');
  expect(moodOf(['pending'], having('monitors', 'ok'))).toBe('unknown');
});

test.each([
  [{}, 'Healthy', 'checks'],
  [{ serverAlert: 'warning' }, 'Warning', 'alerts'],
  [{ serverAlert: 'critical', checks: { ...NO_CHECKS, warning: 1 } }, 'Critical', 'alerts'],
  [{ serverAlert: 'warning', checks: { ...NO_CHECKS, critical: 1 } }, 'Critical', 'checks'],
  [{ collectorsFailing: 1, collectorsUnconfigured: 1 }, 'Needs set-up', 'collectors'],
  [{ collectorsFailing: 2, collectorsUnconfigured: 1 }, 'Collector failing', 'collectors'],
] as const)('a node with %j reads %s', (fields, word, source) => {
  expect(healthOf(node('a', { checks: { ...NO_CHECKS, ok: 3 }, ...fields }))).toMatchObject({
    word,
    source,
  });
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

test('a check that fails on many nodes is listed once, after stale nodes', () => {
  const problem = { nodeId: 'a', nodeName: 'a', sinceMs: 5, output: '97 % used' };
  const problems = [
    { ...problem, check: 'linux.memory', state: 'critical' as const, nodes: 300 },
    { ...problem, check: 'linux.cpu', state: 'stale' as const, nodes: 1 },
  ];
  const fleet = [node('a', { clockSkewMs: 99_000 }), node('b', { lastReportMs: 0 })];
  const told = attentionOf(fleet, problems, NOW_MS);
  expect(told.map(({ kind, check, nodes }) => [kind, check, nodes])).toEqual([
    ['node-stale', null, 1],
    ['check-critical', 'linux.memory', 300],
    ['check-unknown', 'linux.cpu', 1],
    ['clock-skew', null, 1],
  ]);
  expect(told[1]?.text).toBe('linux.memory is critical: 97 % used');
});

test('the states of all nodes add up to the fleet', () => {
  const out = node('d', { lastReportMs: 0, admission: 'revoked' });
  const fleet = [node('a'), node('b', { lastReportMs: null }), node('c', { lastReportMs: 0 }), out];
  expect(countStatuses(fleet, NOW_MS)).toEqual({
    ...{ live: 1, stale: 1, pending: 1, down: 0, unreporting: 0, left: 0 },
    ...{ waiting: 0, quarantined: 0, revoked: 1 },
  });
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
  expect(vitalsText(node('a'))).toBe('CPU 12%, memory 45%, disk —');
});

test('a node needs attention as soon as it is stale', () => {
  const fleet = [node('bad', { collectorsFailing: 2 }), node('a'), node('b', { lastReportMs: 0 })];
  const told = attentionOf(fleet, [], NOW_MS).map(({ kind, nodeId }) => [kind, nodeId]);
  expect(told).toEqual([
    ['node-stale', 'b'],
    ['collectors-failing', 'bad'],
  ]);
  const laterMs = NOW_MS + STALE_AFTER_MS;
  const silent = attentionOf(fleet, [], laterMs).filter(({ kind }) => kind === 'node-stale');
  expect(silent).toHaveLength(countStatuses(fleet, laterMs).stale);
  expect(silent.map(({ nodeId }) => nodeId)).toEqual(['b', 'bad', 'a']);
});

test('clock skew over 30 s needs attention while the node reports', () => {
  const fleet = [
    node('right', { clockSkewMs: -30_000 }),
    node('behind', { clockSkewMs: -31_000 }),
    node('silent', { clockSkewMs: 7_200_000, lastReportMs: 0 }),
    node('ahead', { clockSkewMs: 7_200_000 }),
  ];
  const told = attentionOf(fleet, [], NOW_MS).filter(({ kind }) => kind === 'clock-skew');
  expect(told.map(({ nodeId, text }) => [nodeId, text])).toEqual([
    ['behind', 'clock is 31 s behind the server'],
    ['ahead', 'clock is 2 h ahead of the server'],
  ]);
});

test('the fleet is not shown as healthy while a node has not reported', () => {
  expect(noProblemsText(countStatuses([node('a')], NOW_MS))).toBe(
    'No problems. All nodes are reporting, and no checks or collectors are failing.',
  );
  expect(
    noProblemsText(countStatuses([node('a'), node('b', { lastReportMs: null })], NOW_MS)),
  ).toBe('No problems so far. 1 node has not reported yet.');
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

test('the bucket that is still being filled does not hide the value before it', () => {
  expect(latestOf([1, 2, null])).toBe(2);
  expect(latestOf([1, null, null, null])).toBeNull();
  expect(latestOf([])).toBeNull();
});

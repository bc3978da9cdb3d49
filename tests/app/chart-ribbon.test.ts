import { describe, expect, test } from 'vitest';
import { chartCsv, chartFileName, chartJson } from '@/app/_components/chart/prepare-file';
import { changeMarks, markAt } from '@/app/_components/chart/prepare-ribbon';
import type { TimelineEntry, TimelineKind } from '@/common/fleet/timeline';

function change(atMs: number, kind: TimelineKind): TimelineEntry {
  const who = { nodeId: 'n', nodeName: 'web', actor: 'agent' };
  return { id: String(atMs), atMs, kind, ...who, sentence: '', subject: '', text: kind };
}

describe('the ribbon', () => {
  const marks = changeMarks(
    [change(0, 'group-added'), change(4, 'desired-state-applied'), change(30, 'agent-started')],
    10,
  );

  test('merges simultaneous events into one marker, shaped by the likeliest cause', () => {
    expect(marks.map(({ atMs, sort, changes }) => [atMs, sort, changes.length])).toEqual([
      [0, 'push', 2],
      [30, 'restart', 1],
    ]);
  });

  test('uses a distinct shape for runs on a node', () => {
    const [mark] = changeMarks([change(0, 'group-added'), change(1, 'execution')], 10);
    expect(mark?.sort).toBe('run');
  });

  test('selects the marker nearest to the pointer and ignores distant ones', () => {
    expect(markAt(marks, 22, 10)?.atMs).toBe(30);
    expect(markAt(marks, 15, 10)).toBeUndefined();
    expect(markAt(marks, undefined, 10)).toBeUndefined();
  });
});

describe('chart export', () => {
  const range = {
    firstMs: 0,
    stepMs: 60_000,
    buckets: 3,
    resolution: 'samples',
    series: [],
  } as const;
  const values = [1, null, 3];
  const shown = {
    ...({ title: 'Load, 1 min', unit: 'tasks', range, buckets: [1, 3] } as const),
    series: [
      { key: 'a', label: 'web, "a"', colour: 1, mean: values, min: values, max: values },
    ] as const,
  };

  test('contains the visible range, with gaps left empty', () => {
    expect(chartCsv(shown)).toBe(
      'time,"web, ""a"" (tasks)"\r\n1970-01-01T00:01:00.000Z,\r\n1970-01-01T00:02:00.000Z,3\r\n',
    );
    expect(JSON.parse(chartJson(shown))).toMatchObject({
      stepSeconds: 60,
      series: [{ label: 'web, "a"', mean: [null, 3], max: [null, 3] }],
    });
  });

  test('is named after the chart', () => {
    expect(chartFileName('Load, 1 min', 'csv')).toBe('load-1-min.csv');
  });
});

import { describe, expect, test } from 'vitest';
import { chartCsv, chartFileName, chartJson } from '@/app/_components/chart/prepare-file';
import { changeMarks, markAt } from '@/app/_components/chart/prepare-ribbon';
import type { TimelineEntry, TimelineKind } from '@/common/fleet/timeline';

function change(atMs: number, kind: TimelineKind): TimelineEntry {
  const who = { nodeId: 'n', nodeName: 'web', actor: 'agent' };
  return { id: String(atMs), atMs, kind, ...who, text: kind };
}

describe('the ribbon', () => {
  const marks = changeMarks(
    [change(0, 'group-added'), change(4, 'desired-state-applied'), change(30, 'agent-started')],
    10,
  );

  test('has one mark for what happened together, in the shape of the likeliest cause', () => {
    expect(marks.map(({ atMs, sort, changes }) => [atMs, sort, changes.length])).toEqual([
      [0, 'push', 2],
      [30, 'restart', 1],
    ]);
  });

  test('has a shape of its own for what ran on a node', () => {
    const [mark] = changeMarks([change(0, 'group-added'), change(1, 'execution')], 10);
    expect(mark?.sort).toBe('run');
  });

  test('tells of the mark that the pointer is nearest to, and of none far away', () => {
    expect(markAt(marks, 22, 10)?.atMs).toBe(30);
    expect(markAt(marks, 15, 10)).toBeUndefined();
    expect(markAt(marks, undefined, 10)).toBeUndefined();
  });
});

describe('a chart as a file', () => {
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

  test('has what is in sight, with gaps empty', () => {
    expect(chartCsv(shown)).toBe(
      'time,"web, ""a"" (tasks)"\r\n1970-01-01T00:01:00.000Z,\r\n1970-01-01T00:02:00.000Z,3\r\n',
    );
    expect(JSON.parse(chartJson(shown))).toMatchObject({
      stepSeconds: 60,
      series: [{ label: 'web, "a"', mean: [null, 3], max: [null, 3] }],
    });
  });

  test('is called after the chart', () => {
    expect(chartFileName('Load, 1 min', 'csv')).toBe('load-1-min.csv');
  });
});

import {
  type ChartColour,
  type ChartSeries,
  type ChartSpec,
  combine,
  isEverPositive,
  seriesOf,
} from '@/app/_components/chart/chart-series';
import type { Range } from '@/common/metrics/range';

const ALL = { cpu: 'cpu_all' };

/** Stacked bottom to top. The space above is idle time. */
const SHARES: readonly (readonly [name: string, label: string, colour: ChartColour])[] = [
  ['system', 'system', 2],
  ['user', 'user', 1],
  ['nice', 'nice', 6],
  ['iowait', 'I/O wait', 5],
  ['irq', 'interrupts', 7],
  ['softirq', 'soft interrupts', 4],
  ['steal', 'steal', 3],
  ['guest', 'guests', 8],
];
const ALWAYS = new Set(['system', 'user']);

export const CPU: ChartSpec = {
  id: 'cpu',
  title: 'CPU',
  collector: 'cpustats',
  select: [...SHARES.map(([name]) => name), 'idle'].map((name) => ({
    metric: `cpustats.%${name}`,
    labels: ALL,
  })),
  unit: 'percent',
  alertMetric: 'cpustats.%idle',
  stacked: true,
  valueMax: 100,
  prepare(range) {
    const shares = SHARES.flatMap(([name, label, colour]): ChartSeries[] => {
      const found = seriesOf(range, `cpustats.%${name}`);
      if (found === undefined) return [];
      const share = { key: name, label, colour, mean: found.mean, min: found.min, max: found.max };
      // Most of these are always zero on most hosts.
      return ALWAYS.has(name) || isEverPositive(share) ? [share] : [];
    });
    return [...shares, ...peakOf(range)];
  },
};

/** Peak usage per bucket, since averages hide short spikes. */
function peakOf(range: Range): ChartSeries[] {
  const idle = seriesOf(range, 'cpustats.%idle');
  if (idle === undefined) return [];
  const busy = (column: readonly (number | null)[]) =>
    combine([column], (percent = 0) => Math.max(0, 100 - percent));
  const peak = busy(idle.min);
  return [
    {
      key: 'busiest',
      label: 'peak',
      colour: 8,
      mean: peak,
      min: busy(idle.max),
      max: peak,
      role: 'peak',
    },
  ];
}

const AVERAGES: readonly (readonly [name: string, label: string, colour: ChartColour])[] = [
  ['load1', '1 min', 1],
  ['load5', '5 min', 3],
  ['load15', '15 min', 8],
];

/** @param cpuCount drawn as a reference line; above it, tasks queue */
export function loadChart(cpuCount: number | null): ChartSpec {
  return {
    id: 'load',
    title: 'Load',
    collector: 'loadaverage',
    select: AVERAGES.map(([name]) => ({ metric: `loadaverage.${name}`, labels: {} })),
    unit: 'tasks',
    prepare(range) {
      const averages = AVERAGES.flatMap(([name, label, colour]): ChartSeries[] => {
        const found = seriesOf(range, `loadaverage.${name}`);
        return found === undefined ? [] : [{ ...found, key: name, label, colour }];
      });
      return [...averages, ...processorsOf(averages, cpuCount)];
    },
  };
}

/**
 * If the CPU count far exceeds the load, it appears only in the legend to avoid flattening the
 * chart.
 */
function processorsOf(averages: readonly ChartSeries[], cpuCount: number | null): ChartSeries[] {
  const [first] = averages;
  if (first === undefined || cpuCount === null) return [];
  const highest = Math.max(0, ...averages.flatMap(({ max }) => max.map((value) => value ?? 0)));
  const column = first.mean.map(() => cpuCount);
  return [
    {
      key: 'processors',
      label: 'CPUs',
      colour: 2,
      mean: column,
      min: column,
      max: column,
      role: 'reference',
      offScale: highest < cpuCount / 4,
    },
  ];
}

export const PRESSURE: ChartSpec = {
  id: 'pressure',
  title: 'Pressure stall time',
  collector: 'pressure',
  select: ['cpu', 'memory', 'io'].map((resource) => ({
    metric: `pressure.${resource}.some.avg10`,
    labels: {},
  })),
  unit: 'percent',
  prepare(range) {
    return (
      [
        ['cpu', 'CPU', 1],
        ['memory', 'memory', 3],
        ['io', 'I/O', 5],
      ] as const
    ).flatMap(([name, label, colour]): ChartSeries[] => {
      const found = seriesOf(range, `pressure.${name}.some.avg10`);
      return found === undefined ? [] : [{ ...found, key: name, label, colour }];
    });
  },
};

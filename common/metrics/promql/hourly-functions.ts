import { HOUR_MS } from '../series/roll-up';
import type { RollUps } from '../series/week-roll-ups';
import { type Window, withResets } from './range-functions';
import { maximum, minimum, sum } from './statistics';

/** A window that overlaps the rollups [`first`, `after`). Its raw samples follow them, and may be none. */
export interface HourlyWindow extends Window {
  readonly first: number;
  readonly after: number;
}

/** Prepares a range function for one series. Undefined leaves a window to the raw samples. */
export type HourlyFunction = (rollUps: RollUps) => (window: HourlyWindow) => number | undefined;

/** The last value of the last complete hour, or of the current one if the series began in it. */
export const hourlyLast: HourlyFunction =
  ({ hours, last }) =>
  ({ begin, end, after, endMs }) => {
    if (end > begin) return undefined;
    const hour = hours[after - 1] as number;
    const usesPrevious = (hour + 1) * HOUR_MS > endMs && hours[after - 2] === hour - 1;
    return last[after - (usesPrevious ? 2 : 1)];
  };

const hourlySum: HourlyFunction =
  ({ hours, sum: sums }) =>
  (window) =>
    prorated(hours, sums, window) + sum(window.values, window.begin, window.end);

const hourlyCount: HourlyFunction =
  ({ hours, count }) =>
  (window) =>
    prorated(hours, count, window) + window.end - window.begin;

/** The functions that rollups can serve. The others read only raw samples. */
export const HOURLY_FUNCTIONS: ReadonlyMap<string, HourlyFunction> = new Map(
  Object.entries<HourlyFunction>({
    increase: (rollUps) => change(rollUps, true),
    delta: (rollUps) => change(rollUps, false),
    rate(rollUps) {
      const increase = change(rollUps, true);
      return (window) => (increase(window) / (window.endMs - window.startMs)) * 1_000;
    },
    irate(rollUps) {
      const { inside } = counterSteps(rollUps);
      return ({ begin, end, after }) =>
        end - begin > 1 ? undefined : ((inside[after - 1] as number) / HOUR_MS) * 1_000;
    },
    min_over_time:
      ({ min }) =>
      ({ values, begin, end, first, after }) =>
        minimum([minimum(min, first, after), minimum(values, begin, end)]),
    max_over_time:
      ({ max }) =>
      ({ values, begin, end, first, after }) =>
        maximum([maximum(max, first, after), maximum(values, begin, end)]),
    sum_over_time: hourlySum,
    count_over_time: hourlyCount,
    avg_over_time(rollUps) {
      const [total, count] = [hourlySum(rollUps), hourlyCount(rollUps)];
      return (window) => (total(window) as number) / (count(window) as number);
    },
    last_over_time: hourlyLast,
    present_over_time: () => () => 1,
  }),
);

/** Sums hourly amounts. An hour at the edge counts with the share that the window covers. */
function prorated(
  hours: Float64Array,
  amounts: Float64Array,
  { first, after, startMs, endMs }: HourlyWindow,
): number {
  let total = 0;
  for (let index = first; index < after; index++) {
    const fromMs = (hours[index] as number) * HOUR_MS;
    total +=
      ((amounts[index] as number) *
        (Math.min(endMs, fromMs + HOUR_MS) - Math.max(startMs, fromMs))) /
      HOUR_MS;
  }
  return total;
}

/** How much a series changed in each hour, and in the gap before it. */
interface HourlySteps {
  readonly inside: Float64Array;
  readonly before: Float64Array;
}

function change(rollUps: RollUps, isCounter: boolean): (window: HourlyWindow) => number {
  const { inside, before } = isCounter ? counterSteps(rollUps) : gaugeSteps(rollUps);
  return (window) => {
    const { values, begin, end, first, after } = window;
    const hourly = prorated(rollUps.hours, inside, window) + sum(before, first + 1, after);
    if (end === begin) return hourly;
    const [last, oldest, newest] = [rollUps.last[after - 1], values[begin], values[end - 1]] as [
      number,
      number,
      number,
    ];
    return (
      hourly +
      (isCounter ? grown(last, oldest) + withResets(newest - oldest, window) : newest - last)
    );
  };
}

/** An hour that ends below its maximum had a reset. Further resets in it cannot be seen. */
function counterSteps({ hours, min, max, last }: RollUps): HourlySteps {
  const before = new Float64Array(hours.length);
  const inside = last.map((end, index) => {
    const peak = max[index] as number;
    const opening = end < peak ? peak : (min[index] as number);
    const rest = end < peak ? end : end - opening;
    const lead = grown(last[index - 1] ?? opening, opening);
    if (hours[index - 1] === (hours[index] as number) - 1) return lead + rest;
    before[index] = lead;
    return rest;
  });
  return { inside, before };
}

function gaugeSteps({ hours, last }: RollUps): HourlySteps {
  const steps = (isAdjacent: boolean): Float64Array =>
    last.map((end, index) =>
      (hours[index - 1] === (hours[index] as number) - 1) === isAdjacent
        ? end - (last[index - 1] ?? end)
        : 0,
    );
  return { inside: steps(true), before: steps(false) };
}

function grown(from: number, to: number): number {
  return to < from ? to : to - from;
}

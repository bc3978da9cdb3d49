import { type AggregationName, aggregate } from '../aggregations';
import { defineFunction, type Interval, type QueryRange, SERIES } from '../define-function';
import { valuesFor } from '../rolled-up';
import { derived, endOf, type TimeSeries, type Value } from '../time-series';

const SUMMARY = [
  { name: 'intervalString', type: 'interval' },
  { name: 'func', type: 'aggFunc', default: 'sum' },
] as const;

/** Summarises the intervals in [`start`, `end`), each from the steps that start in it. */
function summaries(
  series: TimeSeries,
  { start, end, interval }: { start: number; end: number; interval: number },
  how: AggregationName,
): Value[] {
  const { startSeconds, stepSeconds } = series;
  // Skip rolled-up sums, which would not be comparable with derived series that sum averages.
  const values = how === 'sum' ? series.values : valuesFor(series, how);
  const indexAt = (time: number) => Math.max(0, Math.ceil((time - startSeconds) / stepSeconds));
  const made: Value[] = [];
  for (let time = start; time < end; time += interval) {
    made.push(aggregate(how, values.slice(indexAt(time), indexAt(time + interval))));
  }
  return made;
}

function flatLine({ fromSeconds, untilSeconds }: QueryRange, value: number): TimeSeries {
  const name = String(value);
  return {
    name,
    pathExpression: `constantLine(${name})`,
    tags: { name },
    startSeconds: fromSeconds,
    stepSeconds: Math.max(1, Math.floor((untilSeconds - fromSeconds) / 2)),
    values: [value, value, value],
    consolidateBy: 'average',
  };
}

function shift(text: string, seconds: number): Interval {
  return /^[-+]/.test(text) ? { text, seconds } : { text: `-${text}`, seconds: -seconds };
}

export const timeFunctions = [
  defineFunction({
    name: 'summarize',
    group: 'Transform',
    description:
      'Aggregates values into intervals: summarize(web.requests, "1h", "sum"). Intervals align to multiples of their length, or to the start of the range with alignToFrom.',
    parameters: [SERIES, ...SUMMARY, { name: 'alignToFrom', type: 'boolean', default: false }],
    apply({ seriesList, intervalString, func, alignToFrom }, { spend }) {
      const interval = Math.abs(intervalString.seconds);
      return seriesList.map((series) => {
        const { startSeconds } = series;
        const start = alignToFrom ? startSeconds : Math.floor(startSeconds / interval) * interval;
        const end = endOf(series);
        spend((end - start) / interval);
        const values = summaries(series, { start, end, interval }, func.name);
        const name = `summarize(${series.name}, "${intervalString.text}", "${func.text}"${alignToFrom ? ', true' : ''})`;
        return derived(series, name, { startSeconds: start, stepSeconds: interval, values });
      });
    },
  }),

  defineFunction({
    name: 'smartSummarize',
    group: 'Transform',
    description: 'Like summarize, with intervals aligned to the start of the range.',
    parameters: [SERIES, ...SUMMARY],
    apply({ seriesList, intervalString, func }, { spend }) {
      const interval = Math.abs(intervalString.seconds);
      return seriesList.map((series) => {
        const [start, end] = [series.startSeconds, endOf(series)];
        spend((end - start) / interval);
        const values = summaries(series, { start, end, interval }, func.name);
        const name = `smartSummarize(${series.name}, "${intervalString.text}", "${func.text}")`;
        return derived(series, name, { stepSeconds: interval, values });
      });
    },
  }),

  defineFunction({
    name: 'timeShift',
    group: 'Transform',
    description: 'Shifts series in time: timeShift(web.cpu, "7d").',
    parameters: [SERIES, { name: 'timeShift', type: 'interval' }],
    async apply({ seriesList, timeShift }, { range, again }) {
      const [first] = seriesList;
      if (first === undefined) return [];
      const { text, seconds } = shift(timeShift.text, timeShift.seconds);
      const { fromSeconds, untilSeconds } = range;
      const other = await again({
        ...range,
        fromSeconds: fromSeconds + seconds,
        untilSeconds: untilSeconds + seconds,
      });
      return other.map((series) => ({
        ...series,
        name: `timeShift(${series.name}, "${text}")`,
        // Keep the current step alignment even if the shift is not a multiple of the step.
        startSeconds:
          series.stepSeconds === first.stepSeconds
            ? first.startSeconds
            : series.startSeconds - seconds,
      }));
    },
  }),

  defineFunction({
    name: 'constantLine',
    group: 'Special',
    description: 'A flat line at a value.',
    parameters: [{ name: 'value', type: 'float' }],
    apply: ({ value }, { range }) => [flatLine(range, value)],
  }),

  defineFunction({
    name: 'threshold',
    group: 'Special',
    description:
      'A labelled flat line at a value. The colour applies only to charts rendered by Graphite.',
    parameters: [
      { name: 'value', type: 'float' },
      { name: 'label', type: 'string', default: null },
      { name: 'color', type: 'string', default: null },
    ],
    apply({ value, label }, { range }) {
      const line = flatLine(range, value);
      return [{ ...line, name: label ?? line.name }];
    },
  }),
];

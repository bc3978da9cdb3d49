import { QueryError } from '../graphite/query-error';
import { expandGroups } from './expand-groups';
import type { InstantFunction } from './instant-function';
import { compilePattern } from './matcher';
import { compareValues } from './statistics';
import {
  assertLabelName,
  distinct,
  keyOf,
  type Labels,
  labelValue,
  type Outcome,
  type VectorSeries,
  vectorOf,
  withLabel,
} from './vector';

/** Nested calls could otherwise multiply the length of a label at each level. */
const LABEL_LENGTH_MAX = 4_096;

/** Functions that change the labels or the order of series. */
export const LABEL_FUNCTIONS: Readonly<Record<string, InstantFunction>> = {
  label_replace: {
    takes: 'vector string string string string',
    apply({ series = [], texts: [target = '', replacement = '', source = '', regex = ''] }) {
      const pattern = compilePattern(regex);
      return relabel(series, target, (labels) => {
        const match = pattern.matcher(labelValue(labels, source));
        return match.matches() ? expandGroups(replacement, match) : undefined;
      });
    },
  },
  label_join: {
    takes: 'vector string string string*',
    apply({ series = [], texts: [target = '', separator, ...sources] }) {
      for (const source of sources) assertLabelName(source);
      return relabel(series, target, (labels) =>
        sources.map((source) => labelValue(labels, source)).join(separator),
      );
    },
  },
  sort: sortByValue(1),
  sort_desc: sortByValue(-1),
  sort_by_label: sortByLabel(1),
  sort_by_label_desc: sortByLabel(-1),
};

/** @param compute the new value, or undefined to leave a series unchanged */
function relabel(
  series: readonly VectorSeries[],
  target: string,
  compute: (labels: Labels) => string | undefined,
): Outcome {
  assertLabelName(target);
  const changed = series.map((one) => {
    const value = compute(one.labels);
    if (value === undefined) return one;
    if (value.length > LABEL_LENGTH_MAX) {
      throw new QueryError(`A label value can have at most ${LABEL_LENGTH_MAX} characters`);
    }
    const dropsName = one.dropsName && target !== '__name__';
    return { labels: withLabel(one.labels, target, value), values: one.values, dropsName };
  });
  return vectorOf(distinct(changed));
}

/** Only an instant query has an order. */
function sortByValue(direction: 1 | -1): InstantFunction {
  return {
    takes: 'vector',
    apply: ({ series = [], timesMs }) =>
      vectorOf(
        timesMs.length > 1
          ? series
          : series.toSorted((a, b) => compareValues(direction, a.values[0], b.values[0])),
      ),
  };
}

function sortByLabel(direction: 1 | -1): InstantFunction {
  return {
    takes: 'vector string*',
    apply({ series = [], texts }) {
      const keyed = series.map((one) => {
        const values = texts.map((name) => naturalKey(labelValue(one.labels, name)));
        return { one, key: [...values, keyOf(one.labels)].join('\0') };
      });
      keyed.sort((a, b) => (a.key < b.key ? -direction : direction));
      return vectorOf(keyed.map(({ one }) => one));
    },
  };
}

/** Pads numbers, so that `cpu2` sorts before `cpu10`. */
function naturalKey(text: string): string {
  return text.replaceAll(/\d+/g, (digits) => digits.padStart(20, '0'));
}

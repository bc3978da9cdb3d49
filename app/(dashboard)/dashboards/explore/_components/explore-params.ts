'use client';
import {
  parseAsArrayOf,
  parseAsBoolean,
  parseAsString,
  parseAsStringLiteral,
  useQueryStates,
} from 'nuqs';
import { TARGETS_MAX } from '@/common/metrics/target-limit';

/** Comparison baselines: the previous period, day or week. */
export const COMPARISONS = ['nothing', 'period', 'day', 'week'] as const;
export type Comparison = (typeof COMPARISONS)[number];

const exploreParams = {
  /** Graphite target expressions. */
  t: parseAsArrayOf(parseAsString, ';').withDefault([]),
  group: parseAsString.withDefault(''),
  node: parseAsString.withDefault(''),
  /** Whether to list inactive metrics. */
  over: parseAsBoolean.withDefault(false),
  compare: parseAsStringLiteral(COMPARISONS).withDefault('nothing'),
};

/** URL parameters. */
export function useExploreParams() {
  const [{ t, ...params }, setParams] = useQueryStates(exploreParams, {
    history: 'push',
    scroll: false,
  });
  const targets = t.filter((target) => target.trim() !== '').slice(0, TARGETS_MAX);
  const setTargets = (next: readonly string[]) => void setParams({ t: [...next] });
  return { ...params, targets, setTargets, setParams };
}

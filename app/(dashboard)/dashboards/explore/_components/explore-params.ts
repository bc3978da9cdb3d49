'use client';
import {
  parseAsArrayOf,
  parseAsBoolean,
  parseAsString,
  parseAsStringLiteral,
  useQueryStates,
} from 'nuqs';
import { TARGETS_MAX } from '@/common/metrics/target-limit';

/** What each line is compared with: as long before, or the same time of another day. */
export const COMPARISONS = ['nothing', 'period', 'day', 'week'] as const;
export type Comparison = (typeof COMPARISONS)[number];

const exploreParams = {
  /** Targets in Graphite's language. */
  t: parseAsArrayOf(parseAsString, ';').withDefault([]),
  group: parseAsString.withDefault(''),
  node: parseAsString.withDefault(''),
  /** Whether metrics are offered that have had no sample for long. */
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

import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';

/**
 * Collector states. `pending`: not run yet. `not-eligible`: does not apply to this host.
 * `missing-configuration`: needs settings. `error`: threw, timed out or returned invalid data.
 */
export const COLLECTOR_STATES = [
  'pending',
  'ok',
  'error',
  'not-eligible',
  'missing-configuration',
] as const;

/** Stands for all collectors that fail because their agent gets too little CPU time. */
export const STARVED_COLLECTORS = 'cpu-starvation';

/** Maximum lengths of status texts, in characters. */
export const STATUS_TEXT_MAX = { summary: 512, reason: 1_024, fix: 1_024 } as const;

export const collectorStatus = z.strictObject({
  collector: z.string().regex(/^[a-z][a-z0-9_]{0,63}$/),
  pack: machineText(64),
  summary: machineText(STATUS_TEXT_MAX.summary),
  state: z.enum(COLLECTOR_STATES),
  /** Why the state is not OK; otherwise empty. */
  reason: machineText(STATUS_TEXT_MAX.reason),
  /** Suggested fix; empty if unknown. */
  fix: machineText(STATUS_TEXT_MAX.fix),
  /** When the state began. */
  sinceMs: moment,
  intervalMs: z.number().int().min(1_000),
  lastRunMs: moment.nullable(),
  /** Wall time of the last run, and the mean of the last runs. */
  durationMs: z.number().min(0),
  durationMsMean: z.number().min(0),
  runs: z.number().int().min(0),
  failures: z.number().int().min(0),
  /** Number of series from the last successful run. */
  seriesCount: z.number().int().min(0),
});

export type CollectorStatus = z.infer<typeof collectorStatus>;
export type CollectorState = CollectorStatus['state'];

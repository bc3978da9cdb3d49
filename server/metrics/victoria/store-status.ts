import { z } from 'zod';
import { jobStateStore } from '@/server/platform/jobs/job-state-store';

const problem = z.object({ sinceMs: z.number(), text: z.string() });

const schema = z.object({
  /** Present while samples cannot be written or read, or are delayed. */
  outage: problem.optional(),
  /** Present while the flags of VictoriaMetrics do not suit ours. */
  settings: problem.optional(),
  /** The dropped samples were received from `fromMs` to `toMs`. The last drop was at `atMs`. */
  loss: z.object({ fromMs: z.number(), toMs: z.number(), atMs: z.number() }).optional(),
});

export type StoreStatus = z.infer<typeof schema>;

/** The status of VictoriaMetrics, shared by all servers. */
export const storeStatus = jobStateStore('sample-store', schema);

/** Long enough to ignore a restart and the backlog that it leaves. */
const ALERT_AFTER_MS = 120_000;
/** A loss is an event, so its alert ends by itself. */
export const LOSS_ALERT_MS = 3_600_000;

export interface StoreProblem {
  readonly name: 'sample-store' | 'sample-store-settings' | 'sample-loss';
  readonly severity: 'warning' | 'critical';
  readonly sinceMs: number;
  readonly text: string;
}

/** The problems that are due for an alert. */
export function storeProblems(
  { outage, settings, loss }: StoreStatus,
  nowMs: number,
): StoreProblem[] {
  const problems: StoreProblem[] = [];
  if (outage && nowMs - outage.sinceMs >= ALERT_AFTER_MS) {
    problems.push({ name: 'sample-store', severity: 'critical', ...outage });
  }
  if (settings && nowMs - settings.sinceMs >= ALERT_AFTER_MS) {
    problems.push({ name: 'sample-store-settings', severity: 'warning', ...settings });
  }
  if (loss && nowMs - loss.atMs < LOSS_ALERT_MS) {
    const [from, to] = [loss.fromMs, loss.toMs].map((ms) => new Date(ms).toISOString());
    const text = `Samples received from ${from} to ${to} were dropped, because the queue exceeded OPSBRO_VICTORIAMETRICS_QUEUE.`;
    problems.push({ name: 'sample-loss', severity: 'warning', sinceMs: loss.fromMs, text });
  }
  return problems;
}

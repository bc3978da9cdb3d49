import { z } from 'zod';
import { externalSubject } from '@/common/alerting/problem-sources';
import { firstSentence } from '@/common/base/text';
import { jobStateStore } from '@/server/platform/jobs/job-state-store';
import type { ProblemSource } from '@/server/platform/problem-source';

const problem = z.object({
  sinceMs: z.number(),
  text: z.string(),
  /** Whether a server has observed it for long enough to alert. */
  isDue: z.boolean().default(false),
});

type Problem = z.infer<typeof problem>;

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

/** Continues a problem. The time before `startedMs` does not count, because nobody observed it. */
export function lastingProblem(
  text: string | undefined,
  before: Problem | undefined,
  { startedMs, nowMs }: { readonly startedMs: number; readonly nowMs: number },
): Problem | undefined {
  if (text === undefined) return undefined;
  if (before?.isDue) return { ...before, text };
  const sinceMs = Math.max(before?.sinceMs ?? nowMs, startedMs);
  return { sinceMs, text, isDue: nowMs - sinceMs >= ALERT_AFTER_MS };
}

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
  if (outage?.isDue) {
    const { sinceMs, text } = outage;
    problems.push({ name: 'sample-store', severity: 'critical', sinceMs, text });
  }
  if (settings?.isDue) {
    const { sinceMs, text } = settings;
    problems.push({ name: 'sample-store-settings', severity: 'warning', sinceMs, text });
  }
  if (loss && nowMs - loss.atMs < LOSS_ALERT_MS) {
    const [from, to] = [loss.fromMs, loss.toMs].map((ms) => new Date(ms).toISOString());
    const text = `Samples received from ${from} to ${to} were dropped, because the queue exceeded OPSBRO_VICTORIAMETRICS_QUEUE.`;
    problems.push({ name: 'sample-loss', severity: 'warning', sinceMs: loss.fromMs, text });
  }
  return problems;
}

export const sampleStoreProblems: ProblemSource = {
  name: 'sample-store',
  list: async ({ sql, nowMs }) =>
    storeProblems((await storeStatus.find(sql)) ?? {}, nowMs).map(({ name, ...problem }) => ({
      ...subjectOf(name),
      title: firstSentence(problem.text),
      ...problem,
    })),
  /** Lost samples do not come back, and without a status the store is no longer in use. */
  async recovery({ key }, { sql }) {
    const status = await storeStatus.find(sql);
    if (status && !status.outage && key === subjectOf('sample-store').key)
      return { text: 'VictoriaMetrics is available and has all queued samples.' };
    if (status && !status.settings && key === subjectOf('sample-store-settings').key)
      return { text: 'VictoriaMetrics has the required flags.' };
    return undefined;
  },
};

function subjectOf(name: StoreProblem['name']): ReturnType<typeof externalSubject> {
  return externalSubject(name, `server.${name}`);
}

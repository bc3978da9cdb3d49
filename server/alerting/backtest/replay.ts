import type { BacktestRequest } from '@/common/alerting/alert-query';
import { type BacktestRun, delayed, replay } from '@/common/alerting/engine/backtest-check';
import { formatSeconds } from '@/common/base/format';
import { FLAP_BOUNDS } from '@/common/monitoring/check-flapping';
import type { CheckDescriptor } from '@/common/monitoring/check-status';
import { createDocumentStore } from '@/server/fleet/nodes/document-store';
import type { BacktestDeps } from './backtest';
import { type CandidateCheck, candidateCheck, type Unavailable } from './candidate-check';
import type { BacktestSubject } from './historical-condition-queries';
import { findHistoricalRuns } from './historical-runs';
import { findHistoricalValues, type HistoricalValues } from './historical-values';

/** A gap of this many intervals resets the attempt count. */
const GAP_INTERVALS = 3;

export interface Replay {
  /** Replays the check on the same node with the proposed values. */
  (past: BacktestSubject): Promise<BacktestSubject | Unavailable>;
  /** Notes on the accuracy of the result. */
  notes(): readonly string[];
}

export function createReplay(
  { database, samples }: Omit<BacktestDeps, 'clock'>,
  { parameters, forMs, mount }: BacktestRequest,
  { sinceMs, untilMs }: { readonly sinceMs: number; readonly untilMs: number },
): Replay {
  const documents = createDocumentStore(database);
  let isHourly = false;
  let firstSampleMs: number | undefined;

  async function evaluated(
    past: BacktestSubject,
    descriptor: CheckDescriptor,
  ): Promise<BacktestSubject | Unavailable> {
    const { subject } = past;
    const nodeId = subject.nodeId ?? '';
    const pack = await documents.find(nodeId, 'pack', descriptor.pack);
    if (pack === undefined) return { problem: `the node has not reported pack ${descriptor.pack}` };
    const check = candidateCheck(descriptor, pack, parameters);
    if ('problem' in check) return check;
    const { reads, optionalReads } = check;
    const query = { nodeId, reads, optionalReads, mount, fromMs: sinceMs, untilMs };
    const values = await findHistoricalValues(database, samples, query);
    if ('missing' in values) return { problem: `${values.missing} is not stored as a number` };
    const runs = await runsOf(check, values, descriptor.intervalMs);
    if (runs.length === 0) return { problem: 'no samples in this time range' };
    firstSampleMs = Math.min(firstSampleMs ?? untilMs, runs[0]?.firstMs ?? untilMs);
    return { subject, conditions: replay(runs, { subject, ...waysOf(descriptor) }) };
  }

  async function runsOf(
    check: CandidateCheck,
    values: readonly HistoricalValues[],
    intervalMs: number,
  ) {
    const runs: BacktestRun[] = [];
    for (const part of values) {
      const found = await findHistoricalRuns(check, part, intervalMs);
      isHourly ||= part.coversMs > 0 && found.length > 0;
      runs.push(...found);
    }
    return runs;
  }

  function waysOf({ intervalMs, attempts, ...descriptor }: CheckDescriptor) {
    const staleAfterMs = GAP_INTERVALS * intervalMs;
    // A proposed minimum duration replaces the delay.
    const delay = forMs === undefined ? descriptor.delay : null;
    const policy = {
      attempts,
      forMs: forMs ?? descriptor.forMs,
      delay,
      staleAfterMs,
      ...FLAP_BOUNDS,
    };
    return { policy, intervalMs };
  }

  async function one(past: BacktestSubject): Promise<BacktestSubject | Unavailable> {
    const { subject, conditions } = past;
    const descriptor = await documents.find(subject.nodeId ?? '', 'check', subject.check ?? '');
    if (descriptor === undefined)
      return { problem: 'the node has not reported the check definition' };
    const againMs = descriptor.retryMs ?? descriptor.intervalMs;
    const waitedMs = Math.max(
      descriptor.forMs,
      descriptor.delay?.upMs ?? 0,
      (descriptor.attempts - 1) * againMs,
    );
    const isLonger = forMs !== undefined && forMs >= waitedMs;
    // Recorded problem durations are more accurate than replayed samples.
    if (isLonger && Object.keys(parameters).length === 0) {
      return { subject, conditions: delayed(conditions, forMs - waitedMs, untilMs) };
    }
    return evaluated(past, descriptor);
  }

  function notes(): string[] {
    const coveredMs = untilMs - (firstSampleMs ?? sinceMs);
    const isShort = coveredMs < (untilMs - sinceMs) / 2;
    return [
      isShort &&
        `Samples cover only the last ${formatSeconds(coveredMs / 1_000)}, so problems may be missing`,
      isHourly && 'Data older than 7 days is stored as hourly means, which hide short problems',
    ].filter((note) => note !== false);
  }

  return Object.assign(one, { notes });
}

import { setImmediate } from 'node:timers/promises';
import { AppError } from '@/common/base/errors';
import type { QueryOptions } from '@/common/metrics/promql/query-budget';
import {
  createPrometheusSource,
  type PrometheusSource,
  type SampleSource,
} from '@/common/metrics/promql/query-source';
import type { SampleStore } from '../storage/sample-store';
import { SeriesByLabels, type SeriesByLabelsDeps } from './labelled-series';

export interface PrometheusRequest extends PrometheusSource {
  /** Why the results of its queries are approximate or incomplete. */
  readonly warnings: Set<string>;
}

export interface PrometheusService extends PrometheusSource {
  /** A source whose queries end when `signal` aborts, or after two minutes. */
  forRequest(signal?: AbortSignal, filter?: QueryOptions['filter']): PrometheusRequest;
}

interface PrometheusServiceDeps extends SeriesByLabelsDeps {
  readonly store: Pick<SampleStore, 'each' | 'seriesVersion' | 'beginMs' | 'rollUps'>;
}

/** As in Prometheus. */
const TIMEOUT_MS = 120_000;

/** Prometheus-compatible queries. */
export function createPrometheusService(deps: PrometheusServiceDeps): PrometheusService {
  const { store, clock } = deps;
  const index = new SeriesByLabels(deps);
  const samples: SampleSource = {
    each: (...wanted) => store.each(...wanted),
    history: {
      bounds: () => ({ beginMs: store.beginMs(), nowMs: clock.wallMs() }),
      rollUps: (...wanted) => store.rollUps(...wanted),
    },
  };
  // One turn per iteration of the event loop, however many queries are running.
  let lastTurn = Promise.resolve();
  const nextTurn = (): Promise<void> => {
    lastTurn = lastTurn.then(() => setImmediate());
    return lastTurn;
  };
  return {
    ...createPrometheusSource(index, samples, { pause: nextTurn }),
    forRequest(signal, filter) {
      const warnings = new Set<string>();
      const deadlineMs = clock.nowMs() + TIMEOUT_MS;
      const pause = async (): Promise<void> => {
        await nextTurn();
        if (signal?.aborted) throw new AppError('INVALID', 'The query was cancelled.');
        if (clock.nowMs() > deadlineMs)
          throw new AppError(
            'BUSY',
            'The query timed out after 2 minutes: use fewer metrics or a shorter time range.',
          );
      };
      return { ...createPrometheusSource(index, samples, { pause, warnings, filter }), warnings };
    },
  };
}

import type { Clock } from '@/common/base/clock';
import { StepReader } from '@/common/metrics/graphite/step-reader';
import type { Database } from '@/server/db/database';
import type { ExternalStore, SampleStore } from '../storage/sample-store';
import { readRollUps } from '../storage/sealed-roll-ups';

export interface MetricReaderDeps {
  readonly database: Database;
  readonly store: Pick<SampleStore, 'samples' | 'beginMs'>;
  readonly externalStore?: Pick<ExternalStore, 'rollUps'> | undefined;
  readonly clock: Clock;
}

/** Reads fleet metrics at fixed steps, within one request's budget. */
export class MetricReader extends StepReader {
  constructor({ database, store, externalStore, clock }: MetricReaderDeps) {
    super({
      clock,
      beginMs: () => store.beginMs(),
      samples: (ids, fromMs, toMs) => store.samples(ids, fromMs, toMs),
      async hours(seriesIds, first, end) {
        if (externalStore === undefined)
          return readRollUps(database, { seriesIds, first, end }, () => undefined);
        const found = await externalStore.rollUps(seriesIds, first, end);
        return Array.from(found, ([seriesId, rollUps]) => ({ seriesId, rollUps }));
      },
    });
  }
}

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SampleStore, type SampleStoreOptions } from '@/agent/metrics/sample-store';
import type { SeriesDescription } from '@/common/base/metric';
import { FakeClock } from '../../support/fake-clock';
import { QuietLog } from '../../support/quiet-log';

export const HOUR_MS = 3_600_000;
export const START_MS = Date.UTC(2026, 10, 2, 10);

/** A store in a folder of its own, which may be closed and opened again. */
export class StoreRig {
  readonly directory: string;
  readonly clock = new FakeClock(START_MS);
  readonly log = new QuietLog();
  readonly #options: Partial<SampleStoreOptions>;
  store: SampleStore;

  constructor(options: Partial<SampleStoreOptions> = {}) {
    this.directory = options.directory ?? mkdtempSync(join(tmpdir(), 'opsbro-store-'));
    this.#options = options;
    this.store = this.#open();
  }

  /** One sample per series every `stepMs`, with values from `valueAt`. */
  async collect(
    series: readonly SeriesDescription[],
    given: { readonly durationMs: number; readonly stepMs?: number },
    valueAt: (wallMs: number, place: number) => number = (wallMs) => wallMs / 1_000,
  ): Promise<void> {
    const { durationMs, stepMs = 10_000 } = given;
    for (let passedMs = 0; passedMs < durationMs; passedMs += stepMs) {
      const wallMs = this.clock.wallMs();
      const samples = series.map((each, place) => ({
        series: each,
        value: valueAt(wallMs, place),
      }));
      this.store.take(wallMs, samples);
      await this.store.flush();
      this.clock.freeze(stepMs);
    }
  }

  /** Simulates a restart; all completed periods are compressed by then. */
  async reopen(): Promise<void> {
    await this.store.stop();
    this.store = this.#open();
  }

  idOf(path: string): number {
    const found = this.store.series().find(({ series }) => series.path === path);
    if (found === undefined) throw new Error(`There is no ${path}`);
    return found.id;
  }

  /** Timestamps and values of a series, of any kind. */
  async read(path: string, fromMs = 0, toMs = 2 ** 48): Promise<[timeMs: number, value: number][]> {
    const id = this.idOf(path);
    const { times, values } = (await this.store.samples([id], fromMs, toMs)).get(id) ?? {
      times: [],
      values: [],
    };
    return Array.from(times, (time, index) => [time, values[index] as number]);
  }

  async hours(path: string, fromMs = 0, toMs = 2 ** 48) {
    const id = this.idOf(path);
    return (await this.store.hours([id], fromMs, toMs)).get(id) ?? [];
  }

  async end(): Promise<void> {
    await this.store.stop();
    if (this.#options.directory === undefined) rmSync(this.directory, { recursive: true });
  }

  #open(): SampleStore {
    const { directory, clock, log } = this;
    return new SampleStore({ bytes: 64 * 2 ** 20, ...this.#options, directory, clock, log });
  }
}

import type { Clock } from '@/common/base/clock';
import { mergeSamples, NO_SAMPLES, type Samples, within } from '@/common/metrics/series/samples';
import { joinRollUps, type RollUps } from '@/common/metrics/series/week-roll-ups';
import type { Sql } from '@/server/db/database';
import { HOUR_MS } from '../storage/open-samples';
import { readRollUpParts } from '../storage/sealed-roll-ups';
import { type DamageReport, readSealed } from '../storage/sealed-samples';
import { findCopiedMs } from './history-copy';
import { findSealedExtent, type SealedExtent } from './history-queries';

/** Well above the time until the end of a copy is readable. */
const OVERLAP_MS = 60_000;

const NOTHING: SealedExtent = { endHour: 0, hasRollUps: false };

/** The copy reports damaged chunks. */
const skipDamage: DamageReport = () => undefined;

/**
 * Adds what the embedded store has sealed to each read until it is copied. Otherwise the switch to
 * VictoriaMetrics would end the alerts of rules that look back, and start those about absent data.
 */
export class UncopiedHistory {
  readonly #sql: Sql;
  readonly #clock: Clock;
  #extent = NOTHING;

  constructor(sql: Sql, clock: Clock) {
    this.#sql = sql;
    this.#clock = clock;
  }

  async refresh(): Promise<void> {
    const copiedMs = (await findCopiedMs(this.#sql)) ?? Number.POSITIVE_INFINITY;
    const isNeeded = this.#clock.wallMs() - copiedMs < OVERLAP_MS;
    this.#extent = isNeeded ? await findSealedExtent(this.#sql) : NOTHING;
  }

  /** Adds samples in [fromMs, toMs) to the series of `found`. */
  async addSamples(found: Map<number, Samples>, fromMs: number, toMs: number): Promise<void> {
    const first = Math.max(0, Math.floor(fromMs / HOUR_MS));
    const end = Math.min(this.#extent.endHour, Math.ceil(toMs / HOUR_MS));
    if (end <= first) return;
    const hours = { seriesIds: [...found.keys()], first, end };
    for (const [id, sealed] of await readSealed(this.#sql, hours, skipDamage))
      found.set(id, mergeSamples(within(sealed, fromMs, toMs), found.get(id) ?? NO_SAMPLES));
  }

  /** Adds the hours [`first`, `end`) to the series of `found`. */
  async addRollUps(found: Map<number, RollUps>, first: number, end: number): Promise<void> {
    if (!this.#extent.hasRollUps) return;
    const hours = { seriesIds: [...found.keys()], first, end };
    const stored = await readRollUpParts(this.#sql, hours, skipDamage);
    for (const [id, own] of found) found.set(id, joinRollUps([own, ...(stored.get(id) ?? [])]));
  }
}

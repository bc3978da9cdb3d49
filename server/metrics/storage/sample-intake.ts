import type { Clock } from '@/common/base/clock';
import { HOUR_MS } from './open-samples';
import type { PreparedAppend, RejectionReason, SeriesFrame } from './sample-store';

/** A node whose clock is further ahead than this gets the server's time instead. */
const AHEAD_MS_MAX = 600_000;

/** Hours this close to the end of their retention may be half deleted, so they take no more samples. */
const RETENTION_MARGIN_MS = 2 * HOUR_MS;

/** Leaves a one-hour window in which samples are accepted. */
export const RETENTION_MS_MIN = RETENTION_MARGIN_MS + HOUR_MS;

export interface IntakeCounts {
  readonly refused: Record<RejectionReason, number>;
  clamped: number;
}

export function emptyRejectionCounts(): Record<RejectionReason, number> {
  return { 'not-finite': 0, 'too-old': 0, 'too-many': 0, 'bad-time': 0 };
}

/** Sums counts by reason. */
export function addRejectionCounts<Reason extends string>(
  sums: Record<NoInfer<Reason>, number>,
  counts: Readonly<Record<Reason, number>>,
): void {
  for (const reason in counts) sums[reason] += counts[reason];
}

/** Validates samples: finite, in whole milliseconds, and neither too old nor in the future. */
export class SampleIntake {
  readonly counts: IntakeCounts = { refused: emptyRejectionCounts(), clamped: 0 };
  readonly #clock: Clock;
  readonly #ageMsMax: number;

  constructor(clock: Clock, retentionMs: number) {
    this.#clock = clock;
    this.#ageMsMax = retentionMs - RETENTION_MARGIN_MS;
  }

  /** The accepted samples of `frames`, omitting empty frames. */
  admit(frames: readonly SeriesFrame[]): Pick<PreparedAppend, 'frames' | 'refused'> {
    const refused = emptyRejectionCounts();
    const nowMs = Math.round(this.#clock.wallMs());
    const admitted: SeriesFrame[] = [];
    for (const frame of frames) {
      const atMs = this.#timeOf(frame, nowMs, refused);
      if (atMs === undefined) continue;
      const finite = this.#finite(frame);
      refused['not-finite'] += frame.values.length - finite.values.length;
      if (finite.seriesIds.length > 0) admitted.push({ ...finite, atMs });
    }
    addRejectionCounts(this.counts.refused, refused);
    return { frames: admitted, refused };
  }

  refuse(reason: RejectionReason, samples: number): void {
    this.counts.refused[reason] += samples;
  }

  #timeOf(
    { atMs, seriesIds }: SeriesFrame,
    nowMs: number,
    refused: IntakeCounts['refused'],
  ): number | undefined {
    if (!Number.isFinite(atMs)) {
      refused['bad-time'] += seriesIds.length;
      return undefined;
    }
    if (atMs > nowMs + AHEAD_MS_MAX) {
      this.counts.clamped += seriesIds.length;
      return nowMs;
    }
    if (atMs < nowMs - this.#ageMsMax) {
      refused['too-old'] += seriesIds.length;
      return undefined;
    }
    return Math.round(atMs);
  }

  #finite(frame: SeriesFrame): SeriesFrame {
    const { seriesIds, values } = frame;
    if (seriesIds.length !== values.length) {
      throw new RangeError(`Invalid frame: ${seriesIds.length} series and ${values.length} values`);
    }
    let count = 0;
    for (let index = 0; index < values.length; index++) {
      if (Number.isFinite(values[index])) count += 1;
    }
    if (count === values.length) return frame;
    return {
      atMs: frame.atMs,
      seriesIds: seriesIds.filter((_, index) => Number.isFinite(values[index])),
      values: values.filter((value) => Number.isFinite(value)),
    };
  }
}

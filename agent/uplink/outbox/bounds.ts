import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Loss } from './loss';
import type { OutboxLimits } from './outbox-limits';
import type { Segment } from './segment';
import { stripSegment } from './strip';

export interface BoundsContext {
  readonly limits: OutboxLimits;
  /** The time from which ages are measured. */
  readonly retentionMs: number;
  /** The bytes currently needed to reach the minimum free space. */
  readonly missingBytes: () => number;
  readonly isHeld: (segment: Segment, sequence: number) => boolean;
  readonly seal: (segment: Segment) => void;
  readonly lose: (cause: string, loss: Loss) => void;
  readonly settle: (segment: Segment) => void;
  readonly log: Log;
}

/** Drops expired data, then the oldest samples, then the oldest reports, until the outbox fits. */
export function enforceBounds(segments: readonly Segment[], context: BoundsContext): void {
  const { limits } = context;
  enforceOn(segments, 'disk', limits.bytes, context);
  enforceOn(segments, 'memory', limits.memoryBytes, context);
  enforceFloor(segments, context);
}

/**
 * Drops the oldest samples when disk space is low. States and events are small and are kept, as is
 * the active segment.
 */
function enforceFloor(segments: readonly Segment[], context: BoundsContext): void {
  const written = segments.filter(({ place }) => place === 'disk').slice(0, -1);
  for (const segment of written) {
    if (segment.stripped) continue;
    if (context.missingBytes() === 0 || !dropSamples(segment, context)) return;
  }
}

function enforceOn(
  segments: readonly Segment[],
  place: Segment['place'],
  bytesMax: number,
  context: BoundsContext,
): void {
  const here = () => segments.filter((segment) => segment.place === place);
  const isOver = () => here().reduce((sum, { bytes }) => sum + bytes, 0) > bytesMax;
  const oldestMs = context.retentionMs - context.limits.ageMs;
  for (const segment of here()) {
    if (segment.stripped) continue;
    if (segment.lastMs >= oldestMs && !isOver()) break;
    if (!dropSamples(segment, context)) return;
  }
  for (const segment of here()) {
    if (!isOver()) return;
    giveUpReports(segment, context);
  }
}

/** @returns whether the disk operation succeeded */
function dropSamples(segment: Segment, context: BoundsContext): boolean {
  context.seal(segment);
  try {
    const { records, loss } = stripSegment(segment, (sequence) =>
      context.isHeld(segment, sequence),
    );
    if (loss !== null) context.lose(segment.name, loss);
    // A full disk has no room to rewrite a segment, but an empty one needs no rewrite.
    if (records.length === 0) segment.pending.clear();
    else segment.replace(records);
  } catch (error) {
    context.log.warn('failed to drop samples', { reason: messageOf(error) });
    return false;
  }
  if (segment.pending.size === 0) context.settle(segment);
  return true;
}

function giveUpReports(segment: Segment, context: BoundsContext): void {
  context.seal(segment);
  context.lose(`whole ${segment.name}`, {
    samples: 0,
    reports: segment.pending.size,
    fromMs: segment.firstMs,
    toMs: segment.lastMs,
  });
  segment.pending.clear();
  context.settle(segment);
}

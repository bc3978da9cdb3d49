import { DAY_MS } from '@/common/base/duration';

/** Buffer limits while the server is offline. */
export interface OutboxLimits {
  /** The disk limit. A larger one covers a longer outage: about 8 KB every 10 s is 64 MiB a day. */
  readonly bytes: number;
  /** Older samples are dropped. */
  readonly ageMs: number;
  /** The memory limit while disk writes fail. */
  readonly memoryBytes: number;
  /** A segment is closed at this size. It is the unit of reading, stripping and removal. */
  readonly segmentBytes: number;
}

const MEBIBYTE = 1_048_576;

export const OUTBOX_LIMITS: OutboxLimits = {
  bytes: 64 * MEBIBYTE,
  ageMs: 7 * DAY_MS,
  memoryBytes: 4 * MEBIBYTE,
  segmentBytes: MEBIBYTE,
};

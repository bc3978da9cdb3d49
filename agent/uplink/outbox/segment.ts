import type { RangeSet } from './range-set';
import type { StoredRecord } from './record';

/** Consecutive reports of one epoch, and which of them are pending. */
export interface Segment {
  readonly epoch: string;
  readonly place: 'disk' | 'memory';
  /** Names it in the loss ledger. */
  readonly name: string;
  readonly bytes: number;
  /** The unacknowledged sequence numbers in this segment. */
  readonly pending: RangeSet;
  /** When its first and its last report were closed. */
  readonly firstMs: number;
  readonly lastMs: number;
  /** It has no samples, or they were already dropped. */
  readonly stripped: boolean;
  /** Changes whenever earlier reads become invalid, but not on append. */
  readonly version: number;

  /** @throws {Error} if the write fails; nothing has changed then */
  append(record: StoredRecord, urgent: boolean): void;

  /** All intact records, acknowledged or not. */
  read(): readonly StoredRecord[];

  /**
   * Replaces all records and ends appending.
   * @throws {Error} if the write fails; nothing has changed then
   */
  replace(records: readonly StoredRecord[]): void;

  remove(): Promise<void>;
}

import type { ReceivedRange } from '@/common/protocol/session';
import { RangeSet } from './outbox/range-set';

type Range = Pick<ReceivedRange, 'first' | 'last'>;

/**
 * An epoch's acknowledged reports. They are deleted locally, so this detects their loss when the
 * server is restored from a backup.
 */
export class AcceptedReports {
  /** As of the start of the last session. */
  #before: readonly Range[] = [];
  readonly #since = new RangeSet();

  note(sequence: number): void {
    this.#since.add(sequence);
  }

  /**
   * Counts acknowledged reports that the server has since lost, each only once.
   * @param received the server's ranges for this epoch, ascending
   */
  takeMissing(received: readonly Range[]): number {
    for (const { first, last } of received) this.#since.remove(first, last);
    const missing = this.#since.size + countOutside(this.#before, received);
    this.#since.clear();
    this.#before = received;
    return missing;
  }
}

function countOutside(ranges: readonly Range[], others: readonly Range[]): number {
  let count = 0;
  for (const { first, last } of ranges) {
    count += last - first + 1;
    for (const other of others) {
      count -= Math.max(0, Math.min(last, other.last) - Math.max(first, other.first) + 1);
    }
  }
  return count;
}

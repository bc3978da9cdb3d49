import { hasErrno } from '@/common/node/atomic-file';
import type { Report } from '@/common/protocol/report';
import type { StoredRecord } from './record';
import type { Segment } from './segment';
import { decodeReport } from './strip';

/** Reads a backlog with at most one segment in memory. */
export class SegmentReader {
  #segment: Segment | undefined;
  #version = 0;
  #records = new Map<number, StoredRecord>();

  /**
   * @returns undefined if the report is missing or damaged
   * @throws {Error} if the file is unreadable
   */
  read(segment: Segment, sequence: number): Report | undefined {
    const known = this.#segment === segment && this.#version === segment.version;
    if (!known || !this.#records.has(sequence)) this.#load(segment);
    const record = this.#records.get(sequence);
    return record === undefined ? undefined : decodeReport(record);
  }

  /** Whether the last segment read contains this sequence number. */
  holds(sequence: number): boolean {
    return this.#records.has(sequence);
  }

  /** Releases the cached segment. */
  rest(): void {
    if (this.#segment === undefined) return;
    this.#segment = undefined;
    this.#records = new Map();
  }

  #load(segment: Segment): void {
    this.#records = new Map(recordsIn(segment).map((record) => [record.sequence, record]));
    this.#segment = segment;
    this.#version = segment.version;
  }
}

/** A missing file is permanent. Any other failure may be transient. */
function recordsIn(segment: Segment): readonly StoredRecord[] {
  try {
    return segment.read();
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) return [];
    throw error;
  }
}

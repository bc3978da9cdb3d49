import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Sql } from '@/server/db/database';
import { SNAPSHOT } from './journal-row';

/** A row of the journal whose samples are in memory. */
export interface HeldRow {
  readonly sizeBytes: number;
  readonly isSnapshot: boolean;
}

export function heldOf(data: Uint8Array): HeldRow {
  return { sizeBytes: data.length, isSnapshot: data[1] === SNAPSHOT };
}

interface DeletionStep {
  readonly ids: number[];
  sizeBytes: number;
}

/** Limits blocking: deleting 200 MB takes about three seconds, and so does vacuuming it. */
const STEP_BYTES = 2_000_000;
const VACUUM_BYTES = 16_000_000;
const STEP_ROWS = 128;

/**
 * Deletes in replay order, snapshots first. A crash then leaves only the newest rows, so replay
 * cannot overwrite a corrected value with an old one.
 */
export function deletionSteps(
  ids: readonly number[],
  held: ReadonlyMap<number, HeldRow>,
): DeletionStep[] {
  const rank = (id: number) => (held.get(id)?.isSnapshot ? 0 : 1);
  const steps: DeletionStep[] = [];
  for (const id of ids.toSorted((a, b) => rank(a) - rank(b) || a - b)) {
    const sizeBytes = held.get(id)?.sizeBytes ?? 0;
    const step = steps.at(-1);
    if (step === undefined || step.sizeBytes >= STEP_BYTES || step.ids.length === STEP_ROWS) {
      steps.push({ ids: [id], sizeBytes });
    } else {
      step.ids.push(id);
      step.sizeBytes += sizeBytes;
    }
  }
  return steps;
}

/**
 * Vacuums incrementally, because one final VACUUM takes seconds. A failure does not stop the
 * checkpoint.
 * @returns a callback for the bytes written or deleted
 */
export function vacuumAsItChanges(sql: Sql, log: Log): (sizeBytes: number) => Promise<void> {
  let changedBytes = 0;
  return async (sizeBytes) => {
    changedBytes += sizeBytes;
    if (changedBytes < VACUUM_BYTES) return;
    changedBytes = 0;
    await sql.query('VACUUM (TRUNCATE false) "SampleJournal"').catch((error: unknown) => {
      log.warn('failed to vacuum the journal', { reason: messageOf(error) });
    });
  };
}

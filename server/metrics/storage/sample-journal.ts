import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Database, Sql } from '@/server/db/database';
import type { Claim } from '@/server/platform/jobs/claims';
import { isAllOf, type Replacement, replacementText } from './journal-replacement';
import { FRAMES, packRow, type RowVisitor, readRow, SNAPSHOT } from './journal-row';
import { deletionSteps, type HeldRow, heldOf, vacuumAsItChanges } from './journal-steps';
import { deleteRows, existingIds, insertRow, isAnySnapshot, type Row } from './journal-table';
import type { PreparedAppend } from './sample-store';

/** Rows per read at startup. A row is at most a few hundred kilobytes. */
const ROWS_AT_ONCE = 16;

/** A COMMIT without a response for this long may have succeeded unnoticed. */
const COMMIT_MS_MAX = 90_000;

/** Inter-server topics: a new row, and a snapshot that replaced rows. */
export const ROW_TOPIC = 'journal-row';
export const REPLACED_TOPIC = 'journal-replaced';

type SnapshotRows = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

interface JournalRow {
  readonly id: number;
  readonly sizeBytes: number;
  /** Appends of this row that were not applied yet. */
  waiting: number;
}

export interface SampleJournalDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly log: Log;
  /** Ensures that only one server replaces rows at a time. */
  readonly claim: Claim;
  /** Receives replayed samples. */
  readonly visitor: RowVisitor;
}

/**
 * Tracks journal rows of committed, unsealed samples. A row can be deleted once its samples are
 * sealed or in a newer snapshot. Both steps are idempotent, so a crash loses no samples. Rows
 * outside `#applied`, from a lost COMMIT response or another server, are kept until `adopt` loads
 * them.
 */
export class SampleJournal {
  readonly #deps: SampleJournalDeps;
  readonly #rows = new WeakMap<PreparedAppend, JournalRow>();
  /** By id, the rows whose samples are in memory. */
  readonly #applied = new Map<number, HeldRow>();
  /** Start times of this server's rows with a pending COMMIT. */
  readonly #inFlight = new Map<number, number>();
  readonly #damaged = new Set<number>();
  #sizeBytes = 0;

  constructor(deps: SampleJournalDeps) {
    this.#deps = deps;
  }

  get rowCount(): number {
    return this.#applied.size;
  }

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  get damagedRows(): number {
    return this.#damaged.size;
  }

  async write(sql: Sql, appends: readonly PreparedAppend[]): Promise<void> {
    const filled = appends.filter(({ samples }) => samples > 0);
    if (filled.length === 0) return;
    const data = packRow(
      FRAMES,
      filled.map(({ bytes }) => bytes),
    );
    const id = await insertRow(sql, data);
    const { database, clock } = this.#deps;
    await database.channel.publishWithin(sql, ROW_TOPIC, String(id));
    this.#inFlight.set(id, clock.nowMs());
    const row = { id, sizeBytes: data.length, waiting: filled.length };
    for (const append of filled) this.#rows.set(append, row);
  }

  /** @throws {Error} for an append that was not journaled, or that was applied before. */
  markApplied(append: PreparedAppend): void {
    const row = this.#rows.get(append);
    if (row === undefined)
      throw new Error('Samples must be applied once, after they are journaled');
    this.#rows.delete(append);
    row.waiting -= 1;
    if (row.waiting > 0) return;
    this.#inFlight.delete(row.id);
    this.#hold(row.id, { sizeBytes: row.sizeBytes, isSnapshot: false });
  }

  /** Replays all rows, starting with snapshots, which are older than the other rows. */
  async replay(): Promise<void> {
    await this.#readAll(SNAPSHOT);
    await this.#readAll(FRAMES);
  }

  /** Loads all rows that are not in memory. */
  async adopt(): Promise<void> {
    const { database } = this.#deps;
    this.#forgetLostCommits();
    for (;;) {
      const known = [...this.#applied.keys(), ...this.#damaged];
      const { rows } = await database.query<Row>(
        'SELECT id, data FROM "SampleJournal" WHERE NOT (id = ANY($1::int8[])) ORDER BY id LIMIT $2',
        [known, ROWS_AT_ONCE],
      );
      for (const { id, data } of rows) {
        const row = heldOf(data);
        // With a single server, the snapshot came from this memory, which may have newer values.
        if (row.isSnapshot && !database.channel.isShared) this.#hold(Number(id), row);
        else this.#read(Number(id), data);
      }
      if (rows.length < ROWS_AT_ONCE) return;
    }
  }

  /**
   * Reads other servers' rows and drops those replaced by a snapshot. IDs are compared
   * individually, because they commit out of order.
   * @param replaced the last announced snapshot, which is skipped if all of its rows were loaded
   * @returns `outdated` if unread rows were replaced; call `forgetAll`, then `replay`
   */
  async follow(replaced: Replacement | undefined): Promise<'same' | 'outdated'> {
    const before = [...this.#applied.keys()];
    const there = await existingIds(this.#deps.database);
    const gone = before.filter((id) => !there.has(id));
    for (const id of gone) this.#drop(id);
    const isCovered = replaced !== undefined && isAllOf(gone, replaced);
    if (gone.length > 0 && !isCovered) return 'outdated';
    for (const id of isCovered ? replaced.added : []) {
      if (there.has(id)) this.#hold(id, { sizeBytes: 0, isSnapshot: true });
    }
    this.#forgetLostCommits();
    const missing = [...there].filter((id) => !this.#isKnown(id));
    if (await isAnySnapshot(this.#deps.database, missing)) return 'outdated';
    for (let start = 0; start < missing.length; start += ROWS_AT_ONCE) {
      await this.read(missing.slice(start, start + ROWS_AT_ONCE));
    }
    return 'same';
  }

  /** Marks all rows as not loaded. */
  forgetAll(): void {
    this.#applied.clear();
    this.#sizeBytes = 0;
  }

  /**
   * Reads another server's rows.
   * @returns whether all still existed
   */
  async read(ids: readonly number[]): Promise<boolean> {
    const missing = ids.filter((id) => !this.#isKnown(id));
    if (missing.length === 0) return true;
    const { rows } = await this.#deps.database.query<Row>(
      'SELECT id, data FROM "SampleJournal" WHERE id = ANY($1::int8[]) ORDER BY id',
      [missing],
    );
    for (const { id, data } of rows) this.#read(Number(id), data);
    return rows.length === missing.length;
  }

  /** Ids of the rows whose samples are in memory now. */
  appliedIds(): number[] {
    return [...this.#applied.keys()];
  }

  /** Writes the snapshot, then deletes the rows that it replaces. */
  replace(ids: readonly number[], snapshot: SnapshotRows, signal?: AbortSignal): Promise<void> {
    return this.#deps.database.channel.isShared
      ? this.#replaceAtOnce(ids, snapshot, signal)
      : this.#replaceInSteps(ids, snapshot, signal);
  }

  /** Atomic, so that other servers see the insertion and deletion together. */
  async #replaceAtOnce(ids: readonly number[], snapshot: SnapshotRows, signal?: AbortSignal) {
    const { database, claim } = this.#deps;
    const packed: Uint8Array[] = [];
    for await (const data of snapshot) {
      signal?.throwIfAborted();
      packed.push(data);
    }
    const added = await database.transaction(async (sql) => {
      await claim.assertHeld(sql);
      const inserted = new Map<number, Uint8Array>();
      for (const data of packed) inserted.set(await insertRow(sql, data), data);
      const notification = replacementText(await deleteRows(sql, ids), [...inserted.keys()]);
      await database.channel.publishWithin(sql, REPLACED_TOPIC, notification);
      return inserted;
    });
    for (const id of ids) this.#drop(id);
    for (const [id, data] of added) this.#hold(id, heldOf(data));
  }

  /**
   * Works in steps, because a large fleet's 200 MB journal would block reports on the embedded
   * database's only connection. Rows left by a crash are replayed with the rest.
   */
  async #replaceInSteps(ids: readonly number[], snapshot: SnapshotRows, signal?: AbortSignal) {
    const { database, claim, log } = this.#deps;
    const changed = vacuumAsItChanges(database, log);
    for await (const data of snapshot) {
      signal?.throwIfAborted();
      this.#hold(await insertRow(database, data), heldOf(data));
      await changed(data.length);
    }
    for (const step of deletionSteps(ids, this.#applied)) {
      signal?.throwIfAborted();
      await database.transaction(async (sql) => {
        await claim.assertHeld(sql);
        await deleteRows(sql, step.ids);
      });
      for (const id of step.ids) this.#drop(id);
      await changed(step.sizeBytes);
    }
  }

  async #readAll(kind: number): Promise<void> {
    for (let after = 0; ;) {
      const { rows } = await this.#deps.database.query<Row>(
        `SELECT id, data FROM "SampleJournal"
         WHERE id > $1 AND (get_byte(data, 1) = ${SNAPSHOT}) = $2 ORDER BY id LIMIT $3`,
        [after, kind === SNAPSHOT, ROWS_AT_ONCE],
      );
      for (const { id, data } of rows) {
        after = Number(id);
        this.#read(after, data);
      }
      if (rows.length < ROWS_AT_ONCE) return;
    }
  }

  #read(id: number, data: Uint8Array): void {
    if (this.#applied.has(id)) return;
    try {
      readRow(data, this.#deps.visitor);
      this.#hold(id, heldOf(data));
    } catch (error) {
      this.#damaged.add(id);
      this.#deps.log.error('skipping damaged journal row', {
        id,
        error: messageOf(error),
      });
    }
  }

  #isKnown(id: number): boolean {
    return this.#applied.has(id) || this.#damaged.has(id) || this.#inFlight.has(id);
  }

  /** Their outcome is unknown. A committed row is read like another server's. */
  #forgetLostCommits(): void {
    const beforeMs = this.#deps.clock.nowMs() - COMMIT_MS_MAX;
    for (const [id, sinceMs] of this.#inFlight) {
      if (sinceMs < beforeMs) this.#inFlight.delete(id);
    }
  }

  #drop(id: number): void {
    this.#sizeBytes -= this.#applied.get(id)?.sizeBytes ?? 0;
    this.#applied.delete(id);
  }

  #hold(id: number, row: HeldRow): void {
    if (this.#applied.has(id)) return;
    this.#applied.set(id, row);
    this.#sizeBytes += row.sizeBytes;
  }
}

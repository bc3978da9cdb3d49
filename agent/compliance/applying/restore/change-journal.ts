import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { RetentionClock } from '@/agent/platform/retention-clock';
import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { unlinkIfThere, writeFileAtomic } from '@/common/node/atomic-file';
import { type FileHash, type KnownChange, objectOf, type Permissions } from '../../planning/change';
import { type Discarded, DiscardedChanges } from './discarded-changes';
import { FileBackups } from './file-backups';

/** A path's state before a change. */
export type Before =
  | { readonly is: 'nothing' }
  | { readonly is: 'file'; readonly content: string; readonly rights: Permissions }
  /** A file of any size and content, backed up at `copy`. */
  | {
      readonly is: 'copy';
      readonly copy: string;
      readonly hash: FileHash;
      readonly rights: Permissions;
    }
  | { readonly is: 'other'; readonly rights: Permissions }
  | { readonly is: 'link'; readonly target: string }
  /** The previous state of each part, in order. */
  | { readonly is: 'parts'; readonly parts: readonly Before[] };

export interface JournalEntry {
  readonly id: string;
  readonly atMs: number;
  /** The rule file and rule name; `undo <id>` for a revert. */
  readonly rule: string;
  /** Changes when the rule does. */
  readonly version?: string;
  /** The rule type; absent for post-commands and reverts. */
  readonly type?: string;
  /** The other rules that this post-command served. */
  readonly sharedWith?: readonly { readonly rule: string; readonly version: string }[];
  readonly change: KnownChange;
  readonly before: Before;
  /** What a restore returns to, if it also reverts earlier writes; see `absorb`. */
  readonly origin?: Before;
}

/** A change whose previous state is backed up. */
type Prepared = Pick<JournalEntry, 'change' | 'before'>;

export interface ChangeJournalDeps {
  readonly clock: Clock;
  readonly log: Log;
  /** The changes that a pass may still restore. No limit removes them. */
  readonly open: { openIds(): ReadonlySet<string>; release(id: string): void };
}

/** The changes that a rollback cannot revert, because the journal no longer has them. */
export interface JournalGaps {
  readonly discarded: readonly Discarded[];
  /** The error for each entry. */
  readonly unreadable: readonly string[];
}

const RETENTION_MS = 30 * 86_400_000;
const RETAINED_MAX = 1_000;
const ID = /^[0-9a-z]{9}-[0-9a-f]{8}$/;

/** Replaces the rule name, followed by the ID of the reverted change. */
export const UNDO = 'undo ';

/** The file suffix of a change that is in progress or was interrupted. */
const BEGUN = '.begun';
/** Longer than any change takes to reach the journal. */
const PREPARED_MS = 86_400_000;

/**
 * Stores each change and its previous state in a private file. The file is written before the
 * change, so that a backup always exists, and renamed afterwards.
 */
export class ChangeJournal {
  readonly #directory: string;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #copies: FileBackups;
  readonly #retention: RetentionClock;
  readonly #open: ChangeJournalDeps['open'];
  readonly #discarded: DiscardedChanges;
  /** The IDs of reverted changes, once the journal has been read for them. */
  #undone: Set<string> | undefined;
  #stamp = 0;

  constructor(directory: string, { clock, log, open }: ChangeJournalDeps) {
    this.#open = open;
    this.#discarded = new DiscardedChanges({ log, path: join(directory, 'discarded') });
    this.#directory = directory;
    this.#copies = new FileBackups(directory);
    this.#retention = new RetentionClock(directory, clock);
    this.#clock = clock;
    this.#log = log;
  }

  /**
   * @param prepare backs up the previous state; it receives the path of a directory for binary or
   *   large content, which it creates if needed
   */
  async begin(
    by: Pick<JournalEntry, 'rule' | 'version' | 'type'>,
    prepare: (folder: string) => Promise<Prepared>,
  ): Promise<JournalEntry> {
    const atMs = this.#clock.wallMs();
    // File names sort in change order, even within one millisecond.
    this.#stamp = Math.max(atMs, this.#stamp + 1);
    const id = `${this.#stamp.toString(36).padStart(9, '0')}-${randomBytes(4).toString('hex')}`;
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
    // A revert needs older entries and their backups.
    if (!by.rule.startsWith(UNDO)) this.#purge();
    try {
      const begun = { id, atMs, ...by, ...(await prepare(this.#copies.folderOf(id))) };
      writeFileAtomic(this.#pathOf(id, BEGUN), JSON.stringify(begun));
      return begun;
    } catch (error) {
      this.#copies.settle(id, false);
      throw error;
    }
  }

  /** @param change the change as applied */
  finish(entry: JournalEntry, change = entry.change): void {
    const { id } = entry;
    if (change !== entry.change) {
      writeFileAtomic(this.#pathOf(id, BEGUN), JSON.stringify({ ...entry, change }));
    }
    renameSync(this.#pathOf(id, BEGUN), this.#pathOf(id));
    this.#copies.settle(id, true);
    if (entry.rule.startsWith(UNDO)) this.#undone?.add(entry.rule.slice(UNDO.length));
  }

  /** Discards the entry of a change that was not applied. */
  drop({ id }: JournalEntry): void {
    this.#open.release(id);
    unlinkIfThere(this.#pathOf(id, BEGUN));
    this.#copies.settle(id, false);
  }

  /** Changes interrupted by an agent exit. */
  interrupted(): readonly JournalEntry[] {
    return this.#readable(this.#ids(BEGUN), BEGUN);
  }

  /** @throws {AppError} NOT_FOUND; INVALID if its entry is damaged */
  find(id: string): JournalEntry {
    if (!ID.test(id) || !existsSync(this.#pathOf(id))) {
      const message = `change ${id.slice(0, 40)} not found; changes are kept for 30 days`;
      throw new AppError('NOT_FOUND', message);
    }
    return this.#read(id);
  }

  /**
   * The entry of an open change, even if it could not be marked as finished.
   * @throws {AppError} INVALID
   */
  findOpen(id: string): JournalEntry {
    const entry = this.#read(id, existsSync(this.#pathOf(id, BEGUN)) ? BEGUN : '');
    return { ...entry, before: entry.origin ?? entry.before };
  }

  /**
   * Lets the restore of a write revert the previous write of its file too, which then needs no
   * entry of its own. It does nothing if the file changed between them.
   */
  absorb(id: string, earlierId: string): void {
    const [entry, earlier] = this.#readable([id, earlierId]);
    if (entry?.change.is !== 'file' || earlier?.change.is !== 'file') return;
    const { was, rights } = entry.change;
    if (was !== earlier.change.content || !isDeepStrictEqual(rights, earlier.change.rights)) return;
    try {
      const origin = earlier.origin ?? earlier.before;
      writeFileAtomic(this.#pathOf(id), JSON.stringify({ ...entry, origin }));
      this.#open.release(earlierId);
    } catch (error) {
      this.#log.warn('failed to merge two stored changes', { id, reason: messageOf(error) });
    }
  }

  /** Changes by rules, oldest first, except reverted ones. */
  since(fromMs: number): readonly JournalEntry[] {
    const undone = this.#undoneIds();
    const ids = this.#ids().filter((id) => timeOf(id) >= fromMs && !undone.has(id));
    return this.#readable(ids).filter(({ rule }) => !rule.startsWith(UNDO));
  }

  /** These changes, oldest first, except reverted and unreadable ones. */
  unreverted(ids: readonly string[]): readonly JournalEntry[] {
    const undone = this.#undoneIds();
    return this.#readable(this.#ids().filter((id) => ids.includes(id) && !undone.has(id)));
  }

  /** What `since` lacks. */
  gapsSince(fromMs: number): JournalGaps {
    const undone = this.#undoneIds();
    const ids = this.#ids().filter((id) => timeOf(id) >= fromMs && !undone.has(id));
    const unreadable = ids.filter((id) => this.#readable([id]).length === 0).map(damagedText);
    return { discarded: this.#discarded.since(fromMs), unreadable };
  }

  #undoneIds(): ReadonlySet<string> {
    this.#undone ??= new Set(
      this.#ids()
        .flatMap((id) => this.#readable([id]).map(({ rule }) => rule))
        .filter((rule) => rule.startsWith(UNDO))
        .map((rule) => rule.slice(UNDO.length)),
    );
    return this.#undone;
  }

  /** Logs and skips unreadable entries. */
  #readable(ids: readonly string[], end = ''): readonly JournalEntry[] {
    return ids.flatMap((id) => {
      try {
        return [this.#read(id, end)];
      } catch (error) {
        const reason = messageOf(AppError.is(error) ? error.cause : error);
        this.#log.warn('failed to read a stored change', { id, reason });
        return [];
      }
    });
  }

  #read(id: string, end = ''): JournalEntry {
    try {
      const entry = JSON.parse(readFileSync(this.#pathOf(id, end), 'utf8')) as JournalEntry;
      if (entry.rule && entry.change?.is && entry.before?.is) return entry;
      throw new Error('the entry is incomplete');
    } catch (cause) {
      throw new AppError('INVALID', damagedText(id), { cause });
    }
  }

  #pathOf(id: string, end = ''): string {
    return join(this.#directory, `${id}.json${end}`);
  }

  /** Oldest first. */
  #ids(end = ''): string[] {
    try {
      const names = readdirSync(this.#directory).filter((name) => name.endsWith(`.json${end}`));
      const ids = names.map((name) => name.slice(0, -`.json${end}`.length));
      return ids.filter((id) => ID.test(id)).sort();
    } catch {
      return [];
    }
  }

  #purge(): void {
    const open = this.#open.openIds();
    const all = this.#ids();
    const ids = all.filter((id) => !open.has(id));
    const nowMs = this.#retention.read(all.map(timeOf).at(-1));
    const ageMs = (id: string) => nowMs - timeOf(id);
    const surplus = Math.max(0, ids.length + 1 - RETAINED_MAX);
    const gone = new Set(ids.filter((id, at) => at < surplus || ageMs(id) > RETENTION_MS));
    this.#discarded.add([...gone].flatMap((id) => this.#summaryOf(id)));
    for (const id of gone) {
      unlinkIfThere(this.#pathOf(id));
      this.#undone?.delete(id);
    }
    // Remove partial entries left by an agent that exited while writing.
    for (const id of this.#ids(`${BEGUN}.new`)) unlinkIfThere(this.#pathOf(id, `${BEGUN}.new`));
    const known = new Set([...ids, ...this.#ids(BEGUN)]);
    this.#copies.purge((id) => !gone.has(id) && (known.has(id) || ageMs(id) < PREPARED_MS), open);
  }

  /** Empty unless a rollback would have to revert it. */
  #summaryOf(id: string): Discarded[] {
    return this.#readable([id]).flatMap(({ rule, version, type, atMs, change }) =>
      type === undefined || this.#undoneIds().has(id)
        ? []
        : [{ rule, version, type, atMs, objects: [objectOf(change)] }],
    );
  }
}

function damagedText(id: string): string {
  return `the journal entry of change ${id} is missing or damaged`;
}

function timeOf(id: string): number {
  return Number.parseInt(id.slice(0, 9), 36);
}

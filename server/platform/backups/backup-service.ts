import type { BackupRow, BackupState } from '@/common/admin/backup';
import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { AuditAuthor } from '../audit/audit-change';
import type { AuditService } from '../audit/audit-service';
import type { BackupFiles } from './backup-files';
import type { BackupWatch } from './backup-watch';
import type { TakeBackupOptions, TakenBackup } from './take-backup';

export interface BackupServiceDeps {
  readonly files: BackupFiles;
  readonly take: (options: TakeBackupOptions) => Promise<TakenBackup>;
  /**
   * Runs a test restore.
   * @throws with the reason if it fails
   */
  readonly verify: (name: string, signal: AbortSignal) => Promise<void>;
  readonly audit: Pick<AuditService, 'recordAlone'>;
  readonly watch: Pick<BackupWatch, 'record'>;
  readonly clock: Clock;
  readonly log: Log;
  readonly intervalMs: number;
  readonly keep: number;
}

export interface CreateBackup {
  readonly kind: BackupRow['kind'];
  readonly withKeys: boolean;
}

/** Creates backups one at a time, and verifies each with a restore into a scratch database. */
export class BackupService {
  readonly #deps: BackupServiceDeps;
  readonly #ending = new AbortController();
  #running: BackupState['running'] = null;
  #lastFailure: BackupState['lastFailure'] = null;
  #lastPauseMs: number | null = null;
  #work: Promise<unknown> = Promise.resolve();

  constructor(deps: BackupServiceDeps) {
    this.#deps = deps;
  }

  list(): BackupRow[] {
    return this.#deps.files.list();
  }

  state(): BackupState {
    const { files, intervalMs, keep } = this.#deps;
    const good = files.list().find(({ verified }) => verified?.ok !== false);
    return {
      directory: files.directory,
      intervalMs,
      keep,
      running: this.#running,
      lastOkMs: good?.atMs ?? null,
      lastFailure: this.#lastFailure,
      lastPauseMs: this.#lastPauseMs,
    };
  }

  /**
   * Returns once the backup is written. Verification continues and appears in `list`.
   * @throws {AppError} CONFLICT during another backup; BUSY without enough space
   */
  async create(by: AuditAuthor, wanted: CreateBackup): Promise<BackupRow> {
    const written = Promise.withResolvers<BackupRow>();
    const all = this.#alone(async () => {
      const backup = await this.#make(wanted);
      const { name, sizeBytes } = backup;
      const after = { sizeBytes, withKeys: wanted.withKeys };
      const change = { by, action: 'backup.create', target: `backup:${name}`, after };
      await this.#deps.audit.recordAlone(change);
      written.resolve(backup);
      await this.#prove(name);
      // A backup without keys cannot rebuild the server.
      if (wanted.withKeys) await this.#deps.watch.record({ ok: true });
      return backup;
    });
    // Later failures come from verification and appear in the state and list.
    return await Promise.race([written.promise, all]);
  }

  /** Waits for the running backup and its verification. */
  async settled(): Promise<void> {
    await this.#work;
  }

  async stop(): Promise<void> {
    this.#ending.abort();
    await this.#work;
  }

  async #alone<Result>(task: () => Promise<Result>): Promise<Result> {
    if (this.#running !== null) {
      const { what } = this.#running;
      throw new AppError('CONFLICT', `A backup is in progress (${what}); try again later.`);
    }
    this.#running = { what: 'writing a backup', sinceMs: this.#deps.clock.wallMs() };
    const doing = this.#watched(task).finally(() => {
      this.#running = null;
    });
    this.#work = doing.catch(() => undefined);
    return await doing;
  }

  /** Records a task's failure in the state and the log. */
  async #watched<Result>(task: () => Promise<Result>): Promise<Result> {
    try {
      const result = await task();
      this.#lastFailure = null;
      return result;
    } catch (error) {
      if (!this.#ending.signal.aborted) {
        const reason = messageOf(error);
        this.#lastFailure = { atMs: this.#deps.clock.wallMs(), reason };
        this.#deps.log.error('backup failed', { reason });
        await this.#deps.watch.record({ ok: false, reason });
      }
      throw error;
    }
  }

  async #make({ kind, withKeys }: CreateBackup): Promise<BackupRow> {
    const { files, clock, log, take } = this.#deps;
    files.open();
    const madeAtMs = clock.wallMs();
    const name = files.newName(kind, madeAtMs);
    const { rows, sizeBytes, pauseMs } = await take({
      file: files.pathOf(name),
      withKeys,
      isUrgent: kind === 'manual',
      madeAtMs,
      onStep: (what) => this.#step(what),
      signal: this.#ending.signal,
    });
    this.#lastPauseMs = pauseMs;
    log.info('backup written', { name, rows, sizeBytes, pauseMs: Math.round(pauseMs) });
    return { name, sizeBytes, atMs: madeAtMs, kind, verified: null };
  }

  async #prove(name: string): Promise<void> {
    const { files, clock, verify } = this.#deps;
    const atMs = clock.wallMs();
    const { signal } = this.#ending;
    this.#step(`restoring ${name} for a test`);
    try {
      await verify(name, signal);
      files.setVerified(name, { atMs, ok: true, reason: '' });
    } catch (error) {
      if (!signal.aborted) {
        files.setVerified(name, { atMs, ok: false, reason: messageOf(error) });
      }
      throw error;
    }
  }

  #step(what: string): void {
    if (this.#running !== null) this.#running = { ...this.#running, what };
  }
}

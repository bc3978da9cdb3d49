/** A server backup file. */
export interface BackupRow {
  readonly name: string;
  readonly sizeBytes: number;
  readonly atMs: number;
  /** `rolling`: scheduled and rotated. `manual`: requested and never rotated. */
  readonly kind: 'rolling' | 'manual';
  /** Time and result of the last test restore. */
  readonly verified: BackupVerdict | null;
}

export interface BackupVerdict {
  readonly atMs: number;
  readonly ok: boolean;
  /** The error; empty on success. */
  readonly reason: string;
}

/** Backup status. */
export interface BackupState {
  readonly directory: string;
  /** Interval of rolling backups; 0 if disabled. */
  readonly intervalMs: number;
  readonly keep: number;
  readonly running: { readonly what: string; readonly sinceMs: number } | null;
  readonly lastOkMs: number | null;
  readonly lastFailure: { readonly atMs: number; readonly reason: string } | null;
  /** How long the last backup blocked the database. */
  readonly lastPauseMs: number | null;
}

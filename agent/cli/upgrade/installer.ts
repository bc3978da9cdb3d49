import type { BuildKind } from '@/common/fleet/agent-build';

/** The shell commands of one upgrade. */
export interface UpgradePlan {
  /** Makes the new version the installed one. */
  readonly install: string;
  /** Restores the old version from any point of `install`, and is safe to repeat. */
  readonly restore: string;
  /** Deletes what is no longer needed after a successful upgrade. */
  cleanUp?(): void;
}

export interface VerifiedFiles {
  readonly version: string;
  readonly path: string;
  readonly sha256: string;
  /** The file of the installed version, if the installer needs it. */
  readonly previousPath: string | undefined;
}

/** Replaces the agent in the way that it was installed. */
export interface Installer {
  readonly kind: BuildKind;
  readonly platform: string;
  /** The `opsbro` command. */
  readonly command: string;
  /** Where the program is stored. */
  readonly directory: string;
  /** Whether a rollback needs the signed file of the installed version. */
  readonly needsPrevious: boolean;
  /**
   * Checks and prepares the new version without affecting the installed one.
   * @throws {AppError} if it cannot be installed
   */
  prepare(files: VerifiedFiles): Promise<UpgradePlan>;
}

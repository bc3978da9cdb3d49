import type { UnappliedUpdate } from '@/common/fleet/patch';

export interface ProgramEnd {
  readonly isOk: boolean;
  readonly output: string;
}

/** Runs a read-only command. @returns its output @throws {AppError} if it fails */
export type Query = (...words: string[]) => Promise<string>;

export interface PlanRequest {
  readonly query: Query;
  /** Like `query`, for a command that can end with an error by design. */
  attempt(...words: string[]): Promise<ProgramEnd>;
  readonly installed: ReadonlyMap<string, string>;
  isSelected(name: string): boolean;
}

/** What the package manager would do with the selected updates. */
export interface UpdatePlan {
  /** The versions that it can install, by package name. */
  readonly pending: ReadonlyMap<string, string>;
  readonly unapplied: readonly UnappliedUpdate[];
  /** Upgrading all packages could fail over one that cannot be resolved. */
  readonly needsNames: boolean;
  readonly installsKernel: boolean;
}

import { existsSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import { writeFileAtomic } from '@/common/node/atomic-file';
import { syncDirectory } from '../durable-node-fs';

const name = z.string().regex(/^[^/]+$/);

/** Replaces a directory and keeps the old one. All three are siblings of the database. */
const swap = z.strictObject({ fresh: name, place: name, kept: name });

export type Swap = z.infer<typeof swap>;

const plan = z.array(swap).max(8);

/**
 * Swaps complete, synced directories into place. The plan is saved first, so that `finishSwap` can
 * complete it after a crash.
 * @param directory the database directory, locked by the caller
 */
export function swapFolders(directory: string, swaps: readonly Swap[]): void {
  writeFileAtomic(planPath(directory), JSON.stringify(swaps));
  finishSwap(directory);
}

/**
 * Completes a swap interrupted by a crash; usually a no-op. Call it before accessing the database
 * directory, which may be missing mid-swap.
 */
export function finishSwap(directory: string): void {
  const path = planPath(directory);
  if (!existsSync(path)) return;
  const folder = dirname(directory);
  for (const { fresh, place, kept } of readPlan(path)) {
    const at = (file: string) => join(folder, file);
    if (!existsSync(at(fresh))) continue;
    if (existsSync(at(place))) renameSync(at(place), at(kept));
    renameSync(at(fresh), at(place));
    syncDirectory(folder);
  }
  rmSync(path);
  syncDirectory(folder);
}

/** An unused sibling name for `directory`, such as `pg.before-restore-2026-11-22T163324`. */
export function archiveName(directory: string, why: string, wallMs: number): string {
  const moment = new Date(wallMs).toISOString().slice(0, 19).replaceAll(':', '');
  const first = `${basename(directory)}.${why}-${moment}`;
  let wanted = first;
  for (let count = 1; existsSync(join(dirname(directory), wanted)); count += 1) {
    wanted = `${first}-${count}`;
  }
  return wanted;
}

function planPath(directory: string): string {
  return `${directory}.swap`;
}

function readPlan(path: string): readonly Swap[] {
  try {
    return plan.parse(JSON.parse(readFileSync(path, 'utf8')));
  } catch (cause) {
    throw new AppError(
      'INVALID',
      `Invalid plan of an interrupted restore in ${path}. Inspect the adjacent folders, then remove it.`,
      { cause },
    );
  }
}

import { readdirSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { moveDatabase } from '@/server/db/transfer/copy-database';
import { syncTree } from '../create-data-directory';
import type { MoveOptions } from '../transfer/copy-database';
import { openFreshDatabase } from '../transfer/fresh-database';
import { assertMajor, openOlderSession } from './older-session';

export interface UpgradeMajorOptions extends MoveOptions {
  /** The resolved database directory, locked by the caller. It is never modified. */
  readonly directory: string;
  /** The source's major version, such as `18`. */
  readonly major: string;
  /** A sibling of `directory` in which the new database is built. */
  readonly draft: string;
  readonly template?: string;
}

/**
 * Builds a current-major database from an older one. On return the draft is complete, verified and
 * synced; the caller moves it into place.
 */
export async function upgradeMajor(
  options: UpgradeMajorOptions,
): Promise<{ readonly rows: number }> {
  const { directory, draft, major, onStep } = options;
  assertMajor(major);
  onStep(`copying the PostgreSQL ${major} database`);
  const source = await openOlderSession(directory, `${draft}.reading`);
  try {
    const target = await openFreshDatabase(draft, options.template);
    const { rows } = await moveDatabase(source, target, options).finally(() => target.close());
    syncTree(draft);
    return { rows };
  } finally {
    await source.close();
  }
}

/** Removes the leftovers of interrupted upgrades. */
export function removeStaleUpgrades(directory: string): void {
  const prefix = `${basename(directory)}${TAKING_OVER}`;
  for (const name of readdirSync(dirname(directory))) {
    if (!name.startsWith(prefix)) continue;
    rmSync(join(dirname(directory), name), { recursive: true, force: true });
  }
}

/** Unique per process, so that an orphaned child cannot write into the next draft. */
export function upgradeDraft(directory: string, pid: number): string {
  return `${directory}${TAKING_OVER}${pid}`;
}

const TAKING_OVER = '.upgrading-';

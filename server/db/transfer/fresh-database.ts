import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  copyDataDirectory,
  copyTemplate,
  createDataDirectory,
  syncTree,
} from '../create-data-directory';
import { openPgliteSession, openScratchSession } from './pglite-session';
import type { TransferSession } from './transfer-session';

/** Template paths relative to the built server and to the output of `builtScript`. */
const TEMPLATES = ['./empty-database', '../../../dist/server/empty-database'].map((path) =>
  fileURLToPath(new URL(path, import.meta.url)),
);

const isTemplate = (path: string) => existsSync(join(path, 'PG_VERSION'));

/**
 * Creates an empty embedded database, replacing any earlier attempt. Without a template, `initdb`
 * runs in this process and needs 800 MB for a few seconds.
 */
export async function openFreshDatabase(
  directory: string,
  template: string | undefined = TEMPLATES.find(isTemplate),
): Promise<TransferSession> {
  rmSync(directory, { recursive: true, force: true });
  if (template !== undefined && isTemplate(template)) copyDataDirectory(template, directory);
  else await createDataDirectory(directory);
  return await openPgliteSession(directory);
}

/** Fills a fresh database, then closes and syncs it. A failure removes its directory. */
export async function fillFreshDatabase<Result>(
  directory: string,
  template: string | undefined,
  fill: (session: TransferSession) => Promise<Result>,
): Promise<Result> {
  try {
    const session = await openFreshDatabase(directory, template);
    const result = await fill(session).finally(() => session.close());
    syncTree(directory);
    return result;
  } catch (error) {
    rmSync(directory, { recursive: true, force: true });
    throw error;
  }
}

/** Like `openFreshDatabase`, without fsync, for a database that is deleted after use. */
export async function openScratchDatabase(
  directory: string,
  template: string | undefined = TEMPLATES.find(isTemplate),
): Promise<TransferSession> {
  rmSync(directory, { recursive: true, force: true });
  if (template !== undefined) copyTemplate(template, directory);
  else await createDataDirectory(directory);
  return await openScratchSession(directory);
}

import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { copyDataDirectory, copyTemplate, createDataDirectory } from '../create-data-directory';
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

/** The same without fsync, for a database that is deleted after use. */
export async function openScratchDatabase(
  directory: string,
  template: string | undefined = TEMPLATES.find(isTemplate),
): Promise<TransferSession> {
  rmSync(directory, { recursive: true, force: true });
  if (template !== undefined) copyTemplate(template, directory);
  else await createDataDirectory(directory);
  return await openScratchSession(directory);
}

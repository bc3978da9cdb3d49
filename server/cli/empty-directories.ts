import { existsSync, readdirSync, rmdirSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Whether it is missing, or holds only directories that are empty too. Unreadable ones are not. */
export function holdsNothing(directory: string): boolean {
  if (!existsSync(directory)) return true;
  try {
    return readdirSync(directory, { withFileTypes: true }).every(
      (entry) => entry.isDirectory() && holdsNothing(join(directory, entry.name)),
    );
  } catch {
    return false;
  }
}

/**
 * Runs work that may create `directory` and its parents. If it fails, they are removed again, unless
 * they hold a file.
 */
export async function withoutLeftovers<Result>(
  directory: string,
  work: () => Promise<Result>,
): Promise<Result> {
  const missing: string[] = [];
  for (let path = directory; !existsSync(path) && path !== dirname(path); path = dirname(path))
    missing.push(path);
  try {
    return await work();
  } catch (error) {
    for (const path of missing) if (holdsNothing(path)) removeEmpty(path);
    throw error;
  }
}

/** Unlike a recursive delete, this cannot remove a file that another process has just written. */
function removeEmpty(directory: string): void {
  try {
    for (const entry of readdirSync(directory, { withFileTypes: true }))
      if (entry.isDirectory()) removeEmpty(join(directory, entry.name));
    rmdirSync(directory);
  } catch {
    // The command's own error is the one to report.
  }
}

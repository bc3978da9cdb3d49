import { mkdtempSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { runDirectory } from './leaks/temporary-directory';

/**
 * A directory with only these built-in packs, because loading all of them costs seconds.
 * @param source `dist/agent/packs` for the built agent
 */
export function linkedPacks(names: readonly string[], source = 'packs'): string {
  const directory = mkdtempSync(join(runDirectory(), 'opsbro-packs-'));
  for (const name of names) symlinkSync(resolve(source, name), join(directory, name), 'junction');
  return directory;
}

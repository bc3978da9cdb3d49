import { AppError } from '@/common/base/errors';
import type { FileReader } from '../files/file-reader';
import { readLinked } from '../files/read-linked';

export interface ConfigurationFile {
  readonly path: string;
  /** `undefined` if it cannot be read as text. */
  readonly text: string | undefined;
}

/**
 * Reads a program's configuration. A missing file is empty.
 * @param paths files, and directories with a final slash, whose entries are sorted by name
 */
export async function readConfiguration(
  paths: readonly string[],
  files: FileReader,
): Promise<ConfigurationFile[]> {
  const found: ConfigurationFile[] = [];
  for (const each of paths) {
    const names = each.endsWith('/') ? await unlessRefused(files.names(each.slice(0, -1))) : [''];
    if (names === undefined) found.push({ path: each, text: undefined });
    for (const name of names?.toSorted() ?? []) {
      const path = `${each}${name}`;
      found.push({ path, text: (await unlessRefused(readLinked(path, files)))?.text });
    }
  }
  return found;
}

/** Caches a program's answer by its configuration, if all of that could be read. */
export function inputsOf(configuration: readonly ConfigurationFile[]): { inputs?: string } {
  const isComplete = configuration.every(({ text }) => text !== undefined);
  return isComplete ? { inputs: JSON.stringify(configuration) } : {};
}

async function unlessRefused<Found>(read: Promise<Found>): Promise<Found | undefined> {
  try {
    return await read;
  } catch (error) {
    if (AppError.is(error)) return undefined;
    throw error;
  }
}

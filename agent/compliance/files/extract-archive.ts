import { createHash } from 'node:crypto';
import { createReadStream, type Stats } from 'node:fs';
import { lstat, readdir } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { AppError } from '@/common/base/errors';
import type { UnpackChange } from '../planning/change';

export const EXTRACT_MS = 600_000;

type Archive = Pick<UnpackChange, 'archive' | 'stripComponents'>;

export interface ExtractedEntry {
  /** Relative to the destination. */
  readonly name: string;
  /** Where it was extracted. */
  readonly from: string;
  readonly stats: Stats;
}

/** The command that extracts `file`, which has the archive's content, into a private directory. */
export function extractCommand(
  { archive, stripComponents = 0 }: Archive,
  file: string,
  directory: string,
): string[] {
  if (isZip(archive)) return ['unzip', '-q', '-o', file, '-d', directory];
  const strip = stripComponents > 0 ? [`--strip-components=${stripComponents}`] : [];
  return [
    'tar',
    '--extract',
    '--no-same-owner',
    ...strip,
    `--file=${file}`,
    '--directory',
    directory,
  ];
}

/**
 * What `extractCommand` has extracted, each directory before its content.
 * @throws {AppError} INVALID if stripping leaves nothing, or gives two entries of a zip one name
 */
export async function extractedEntries(
  { archive, stripComponents = 0 }: Archive,
  directory: string,
): Promise<ExtractedEntry[]> {
  // unzip has no option that strips a prefix.
  const count = isZip(archive) ? stripComponents : 0;
  const entries = new Map<string, ExtractedEntry>();
  for await (const entry of walk(directory, '')) {
    const name = entry.name.split('/').slice(count).join('/');
    const other = entries.get(name);
    if (other !== undefined && !(other.stats.isDirectory() && entry.stats.isDirectory()))
      throw new AppError(
        'INVALID',
        `${archive} has two entries named ${name} after stripping; lower strip_components`,
      );
    if (name !== '' && other === undefined) entries.set(name, { ...entry, name });
  }
  if (entries.size === 0 && stripComponents > 0)
    throw new AppError(
      'INVALID',
      `${archive} has no entry left after stripping; lower strip_components`,
    );
  return [...entries.values()];
}

export async function extractedHash({ from }: ExtractedEntry): Promise<string> {
  const hash = createHash('sha256');
  for await (const piece of createReadStream(from)) hash.update(piece);
  return hash.digest('hex');
}

function isZip(archive: string): boolean {
  return archive.endsWith('.zip');
}

async function* walk(directory: string, prefix: string): AsyncGenerator<ExtractedEntry> {
  for (const own of (await readdir(directory)).sort()) {
    const [from, name] = [join(directory, own), posix.join(prefix, own)];
    const stats = await lstat(from);
    yield { name, from, stats };
    if (stats.isDirectory()) yield* walk(from, name);
  }
}

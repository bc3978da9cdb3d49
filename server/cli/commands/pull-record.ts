import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { writeFileAtomic } from '@/common/node/atomic-file';
import { hashOfText } from '@/common/node/text-hash';
import type { PackFileText } from '@/common/packs/pack-revision';

const RECORD = '.pulled.json';
const hashesByPath = z.record(z.string(), z.string());

/** Notes which versions a folder received, so that editing them is not taken for overwriting them. */
export function recordPull(folder: string, files: readonly PackFileText[]): void {
  const hashes = Object.fromEntries(files.map(({ path, text }) => [path, hashOfText(text)]));
  writeFileAtomic(join(folder, RECORD), `${JSON.stringify(hashes, null, 2)}\n`);
}

/** The paths of the files that the folder received in exactly these versions. */
export function pulledPaths(folder: string, files: readonly PackFileText[]): Set<string> {
  const hashes = readRecord(folder);
  return new Set(
    files.filter(({ path, text }) => hashes[path] === hashOfText(text)).map(({ path }) => path),
  );
}

function readRecord(folder: string): Readonly<Record<string, string>> {
  try {
    return hashesByPath.parse(JSON.parse(readFileSync(join(folder, RECORD), 'utf8')));
  } catch {
    // Without a readable record, every server edit is protected.
    return {};
  }
}

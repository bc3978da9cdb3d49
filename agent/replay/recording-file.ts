import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { isMap, parseDocument } from 'yaml';
import type { Pack } from '@/agent/packs/pack-tree';
import { schemaError } from '@/agent/packs/schema-error';
import { readYaml } from '@/agent/packs/yaml-text';
import { hasErrno, writeFileAtomic } from '@/common/node/atomic-file';
import { decodeTextFile } from '@/common/node/decode-text-file';
import {
  type PackRecording,
  packRecording,
  RECORDINGS,
  type ReplayedMoment,
} from '@/common/packs/pack-recording';

/** A parsed recording file of a pack. */
export interface RecordingFile {
  readonly path: string;
  readonly recording: PackRecording;
  /** The location of `keys`, such as `/…/recordings/db-1.yaml:3:7`. */
  at(keys: readonly PropertyKey[]): string;
}

/** A pack's recording files at all levels. */
export function recordingPaths({ directories }: Pick<Pack, 'directories'>): readonly string[] {
  return directories.flatMap(({ path }) => {
    const folder = join(path, RECORDINGS);
    return namesIn(folder)
      .filter((name) => /\.ya?ml$/.test(name))
      .sort()
      .map((name) => join(folder, name));
  });
}

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch (error) {
    if (hasErrno(error, 'ENOENT')) return [];
    throw error;
  }
}

/** @throws {Error} for an invalid recording; the message starts with the location */
export function readRecording(path: string): RecordingFile {
  const { value, at } = readYaml(path, decodeTextFile(path));
  const fault = schemaError(packRecording, value, at);
  if (fault !== undefined) throw new Error(fault);
  return { path, recording: packRecording.parse(value), at };
}

/**
 * Saves the actual results as the expected ones. The rest of the file, including comments, is
 * preserved.
 */
export function acceptReplay(path: string, found: readonly ReplayedMoment[]): void {
  const document = parseDocument(decodeTextFile(path));
  for (const [at, moment] of found.entries()) {
    const parts = Object.entries(moment).filter(([, part]) => Object.keys(part ?? {}).length > 0);
    if (!isMap(document.getIn(['moments', at]))) continue;
    document.setIn(['moments', at, 'expect'], document.createNode(Object.fromEntries(parts)));
  }
  writeFileAtomic(path, String(document));
}

import { basename } from 'node:path';
import {
  type FileCursor,
  isUnchanged,
  type TrackedFile,
  type TrackedFiles,
  trackedOf,
} from './file-cursor';
import { locateFiles } from './locate-files';
import type { DiskFile } from './log-directory';
import { LogFile } from './log-file';
import { isCompressed } from './log-names';
import { type FileReadOptions, problemText } from './log-reading';
import { readLines } from './read-lines';

/** A file that is deleted after this long without a write had no unread lines. */
const IDLE_MS = 300_000;

/**
 * Delivers each new line of a file or glob once, across rotations, or counts a gap.
 * @param cursor `undefined` to start at the end
 * @throws {Error} if the files cannot be listed, or a sample cannot be read
 */
export async function followFile(
  source: string,
  cursor: FileCursor | undefined,
  options: FileReadOptions,
): Promise<TrackedFiles> {
  const { files, disk } = await locateFiles(source, cursor && trackedOf(cursor, source), options);
  if (options.reading.isBehind) return files;
  const next = { ...files, current: [...files.current], rotated: [...files.rotated] };
  // Oldest first, so that a flood does not delay the other files.
  for (const list of [next.rotated, next.current]) {
    list.sort((a, b) => a.modifiedMs - b.modifiedMs);
    for (const [at, tracked] of list.entries()) {
      const found = disk.get(tracked.path);
      const read = await readFile(tracked, found, list === next.rotated, options);
      const idleMs = (options.complete?.host.wallMs() ?? 0) - read.modifiedMs;
      list[at] = { ...read, isIdle: idleMs > IDLE_MS };
    }
  }
  if (options.complete === undefined && options.reading.problem !== '')
    throw new Error(options.reading.problem);
  return next;
}

/** A padded file is written without a change in size. */
function isRead({ path, progress, offset, size }: TrackedFile): boolean {
  return progress === 'done' && (isCompressed(path) || offset >= size);
}

async function readFile(
  tracked: TrackedFile,
  found: DiskFile | undefined,
  isRotated: boolean,
  options: FileReadOptions,
): Promise<TrackedFile> {
  const { reading, complete } = options;
  const isArchive = isCompressed(tracked.path);
  if (isRead(tracked) && found !== undefined && isUnchanged(tracked, found)) return tracked;
  // It was empty when it was located, so a truncation since then would go unnoticed.
  if (!isRotated && tracked.offset === 0) return tracked;
  if (reading.isBehind) return { ...tracked, progress: 'unread' };
  try {
    await using file = await LogFile.open(tracked.path, complete);
    // The next run locates a file that was rotated just now.
    if (file?.stats.ino !== tracked.inode) return tracked;
    if (!isArchive && !(await file.contains(tracked))) return tracked;
    reading.file = isRotated ? tracked.origin : basename(tracked.path);
    return await readLines(file, tracked, isRotated || isArchive, options);
  } catch (error) {
    reading.problem = problemText(error);
    return tracked;
  }
}

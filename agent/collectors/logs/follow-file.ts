import { lstat, readdir } from 'node:fs/promises';
import { join, parse } from 'node:path';
import { z } from 'zod';
import { type FilePosition, type FileReadOptions, filePosition, LogFile } from './log-file';

export const fileCursor = z.object({
  /** Absent while the file does not exist. It is then read from its start. */
  current: filePosition.optional(),
  /** The file before rotation, which its writer may not have closed yet. */
  rotated: z.object({ path: z.string(), position: filePosition }).optional(),
});

export type FileCursor = z.output<typeof fileCursor>;

/** As in `app.log.1` and `app.log-20260101`. Compressed files are not read. */
const ROTATED_SUFFIX = /^[._-](?:[\d_.-]+|old)$/;

/**
 * Reads the new lines of a file across rotations.
 * @param cursor `undefined` to start at the end
 * @throws {HostFileError} if the file exists but cannot be read
 */
export async function followFile(
  path: string,
  cursor: FileCursor | undefined,
  options: FileReadOptions,
): Promise<FileCursor> {
  await using file = await LogFile.open(path);
  if (cursor === undefined) return { current: await file?.positionAt(file.stats.size) };
  const { current } = cursor;
  const rotated = await readRotated(cursor.rotated, options);
  const isContinued = current !== undefined && (await file?.contains(current)) === true;
  const offset = isContinued ? current.offset : 0;
  if (current === undefined || (isContinued && isAppended(file, current)))
    return { rotated, current: await file?.read(offset, options) };

  const [first, ...later] = await rotatedSince(path, current, rotated?.path);
  if (first === undefined) return { rotated, current: await file?.read(offset, options) };
  let last = await readRotated(
    { path: first.path, position: { ...current, inode: first.inode } },
    options,
  );
  for (const { path: next } of later) {
    await using copy = await LogFile.open(next);
    options.reading.gaps += Number(options.reading.isBehind);
    last = copy && { path: next, position: await copy.read(0, options) };
  }
  return { rotated: last, current: await file?.read(0, options) };
}

/** An empty file has no content to compare, and a change without growth may be a truncation. */
function isAppended(
  file: LogFile | undefined,
  { inode, modifiedMs, offset }: FilePosition,
): boolean {
  if (file?.stats.ino !== inode) return false;
  return file.stats.mtimeMs === modifiedMs || (offset > 0 && file.stats.size > offset);
}

async function readRotated(
  rotated: FileCursor['rotated'],
  options: FileReadOptions,
): Promise<FileCursor['rotated']> {
  if (rotated === undefined) return undefined;
  await using file = await LogFile.open(rotated.path);
  if (file?.stats.ino !== rotated.position.inode || !(await file.contains(rotated.position)))
    return undefined;
  return { path: rotated.path, position: await file.read(rotated.position.offset, options) };
}

/**
 * The rotated file that holds a position, and any newer ones.
 * @param followed a file that is already being read
 */
async function rotatedSince(
  path: string,
  position: FilePosition,
  followed: string | undefined,
): Promise<{ path: string; inode: number }[]> {
  const { dir, base, name } = parse(path);
  const names = await readdir(dir).catch(() => []);
  const found = await Promise.all(
    names
      .filter((each) => each !== base && each.startsWith(name) && join(dir, each) !== followed)
      .map(async (each) => {
        const stats = await lstat(join(dir, each)).catch(() => undefined);
        if (!stats?.isFile()) return [];
        const isRenamed = stats.ino === position.inode && position.offset > 0;
        const isCopy = each.startsWith(base) && ROTATED_SUFFIX.test(each.slice(base.length));
        const isRecent = stats.ino === position.inode || stats.mtimeMs > position.modifiedMs;
        return isRenamed || (isCopy && isRecent)
          ? [{ path: join(dir, each), inode: stats.ino, modifiedMs: stats.mtimeMs }]
          : [];
      }),
  );
  const candidates = found.flat().sort((a, b) => a.modifiedMs - b.modifiedMs);
  for (const [at, candidate] of candidates.entries()) {
    await using file = await LogFile.open(candidate.path);
    if (await file?.contains(position)) return candidates.slice(at);
  }
  return [];
}

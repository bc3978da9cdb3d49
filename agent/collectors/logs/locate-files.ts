import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import {
  hasFile,
  isSameFile,
  isUnchanged,
  START,
  type TrackedFile,
  type TrackedFiles,
} from './file-cursor';
import { type DiskFile, diskFile, expandSource } from './log-directory';
import { type FilePosition, LogFile } from './log-file';
import { LogListing } from './log-listing';
import { isCompressed } from './log-names';
import { addGap, type FileReadOptions, type LogReading, problemText } from './log-reading';
import { RotationScan } from './rotation-scan';

interface Located {
  readonly files: TrackedFiles;
  /** By path. */
  readonly disk: ReadonlyMap<string, DiskFile>;
}

/** After this many runs, a directory that keeps changing is used as it was found. */
const DEFERRALS_MAX = 3;
const NO_FILES: TrackedFiles = { current: [], rotated: [], seen: [], sinceMs: 0, directoryMs: 0 };

/**
 * Finds where the tracked files are now, and which files are new. It reads no line.
 * @param before `undefined` to position all files at their ends
 */
export async function locateFiles(
  source: string,
  before: TrackedFiles | undefined,
  { reading, complete }: FileReadOptions,
): Promise<Located> {
  const directoryMs = await modifiedMsOf(dirname(source));
  const live = await regularFiles(source, reading);
  const known = before ?? NO_FILES;
  const tracked = [...known.current, ...known.rotated];
  const { disk, moved } = await findMoved(tracked, live);
  const continued = new Set(tracked.filter((each) => !moved.has(each)).map(({ path }) => path));
  const listing = new LogListing(source, live, complete);
  const fresh = live.filter((file) => !continued.has(file.path) && listing.isNamed(file));
  const hasChanged = moved.size + fresh.length > 0;
  if (before?.directoryMs === directoryMs && !hasChanged)
    return { disk, files: { ...before, isMissing: undefined } };

  const heads = await headsOf(listing, fresh, reading);
  await listing.list(
    tracked.map(({ origin }) => origin),
    moved.size > 0,
  );
  const scan = new RotationScan(listing, known, moved);
  const lost = await (before === undefined ? scan.startAtEnds() : scan.assign());
  const result = await scan.result();
  const current = result.current.map((each) => withHead(each, heads.get(each.path)));
  const files = { ...result, current, directoryMs };
  if (before === undefined) return { disk, files };

  const isStable = directoryMs === (await modifiedMsOf(dirname(source)));
  const kept = keptCursor(before, hasFile(files, source), isStable);
  reading.isBehind = hasChanged && kept !== undefined && !kept.isMissing;
  if (kept === undefined && !complete?.allowsTruncation)
    for (const path of lost) addGap(reading, lossText(path));
  return { disk, files: kept ?? files };
}

/** The earlier cursor, if the directory is not in a state to replace it. */
function keptCursor(
  before: TrackedFiles,
  hasAnyFile: boolean,
  isStable: boolean,
): TrackedFiles | undefined {
  // The files of an unmounted disk return with the lines that were already searched.
  if (!hasAnyFile && before.current.length + before.rotated.length > 0)
    return { ...before, isMissing: true };
  const deferrals = (before.deferrals ?? 0) + 1;
  if (isStable || deferrals > DEFERRALS_MAX) return undefined;
  return { ...before, deferrals, isMissing: undefined };
}

function lossText(path: string): string {
  return `${path} was truncated, deleted or replaced, and no copy with its last lines was found. Rotate it within its directory. If a job overwrites it with >, append with >> or set allow_truncation: true in the log alert.`;
}

async function regularFiles(source: string, reading: LogReading): Promise<DiskFile[]> {
  const named = await expandSource(source);
  for (const { path, stats } of named)
    if (!stats.isFile()) reading.problem = await LogFile.open(path).then(closed, problemText);
  return named.filter(({ stats }) => stats.isFile());
}

/** Identifies new content before the directory is listed, because it may be rotated meanwhile. */
async function headsOf(
  listing: LogListing,
  files: readonly DiskFile[],
  reading: LogReading,
): Promise<Map<string, FilePosition>> {
  const heads = new Map<string, FilePosition>();
  for (const file of files) {
    try {
      heads.set(file.path, await listing.head(file));
    } catch (error) {
      reading.problem = problemText(error);
    }
  }
  return heads;
}

function withHead(tracked: TrackedFile, head: FilePosition | undefined): TrackedFile {
  if (tracked.offset > 0) return tracked;
  if (head?.offset) return { ...tracked, ...head, head, isUnstarted: true, progress: 'unread' };
  return tracked.size === 0 ? { ...tracked, progress: 'done' } : tracked;
}

async function closed(file: LogFile | undefined): Promise<string> {
  await file?.[Symbol.asyncDispose]();
  return '';
}

async function modifiedMsOf(directory: string): Promise<number> {
  return (await stat(directory).catch(() => undefined))?.mtimeMs ?? 0;
}

/** The tracked files that are neither unchanged nor merely longer. */
async function findMoved(
  files: readonly TrackedFile[],
  live: readonly DiskFile[],
): Promise<{ disk: Map<string, DiskFile>; moved: Set<TrackedFile> }> {
  const disk = new Map(live.map((file) => [file.path, file]));
  const moved = new Set<TrackedFile>();
  for (const tracked of files) {
    const file = disk.get(tracked.path) ?? (await diskFile(tracked.path));
    if (file !== undefined) disk.set(file.path, file);
    if (file === undefined || !(await isContinued(tracked, file))) moved.add(tracked);
  }
  return { disk, moved };
}

/** An empty file has no content to compare, and a change without growth may be a truncation. */
async function isContinued(tracked: TrackedFile, found: DiskFile): Promise<boolean> {
  // Unread content that has no mark yet is located again.
  if (isUnchanged(tracked, found))
    return tracked.offset > 0 || tracked.progress !== 'unread' || tracked.size === 0;
  if (!isSameFile(tracked, found)) return false;
  if (isCompressed(found.path)) return true;
  if (tracked.offset === 0 || found.stats.size <= tracked.offset) return false;
  try {
    await using file = await LogFile.open(found.path);
    if (file === undefined || !(await file.contains(tracked))) return false;
    return await file.contains(tracked.head ?? START);
  } catch {
    // Reading it reports the error.
    return true;
  }
}

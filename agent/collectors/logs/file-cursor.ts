import { basename } from 'node:path';
import { z } from 'zod';
import { WIDE_ENCODINGS } from './line-splitter';
import type { DiskFile } from './log-directory';
import { type FilePosition, positionOf } from './log-file';

const position = z.object({
  inode: z.number(),
  modifiedMs: z.number(),
  offset: z.number(),
  mark: z.string(),
});

const trackedFile = position.extend({
  path: z.string(),
  /** The name that it had before rotation. */
  origin: z.string(),
  createdMs: z.number(),
  size: z.number(),
  /** `partial`: only a line without a line break is left. */
  progress: z.enum(['unread', 'partial', 'done']),
  /** Bytes before the offset that were delivered without their line break. */
  openBytes: z.number().optional(),
  /** Identifies a copy that ends before the offset. */
  head: z.object({ offset: z.number(), mark: z.string() }).optional(),
  /** The bytes before the offset only identify the file, and were not delivered. */
  isUnstarted: z.boolean().optional(),
  encoding: z.enum(WIDE_ENCODINGS).optional(),
  /** It had not been written for minutes. */
  isIdle: z.boolean().optional(),
  runsBehind: z.number().optional(),
});

const trackedFiles = z.object({
  /** The files that the source names. */
  current: z.array(trackedFile),
  /** Their predecessors, which a writer may not have closed yet. */
  rotated: z.array(trackedFile),
  /** Files that are named like predecessors, but have no lines to deliver. */
  seen: z.array(trackedFile),
  /** Files up to this age count as seen without being listed. */
  sinceMs: z.number(),
  /** The directory's modification time when it was last listed. */
  directoryMs: z.number(),
  /** Runs that found the directory in the middle of a change. */
  deferrals: z.number().optional(),
  /** None of the files exists now. */
  isMissing: z.boolean().optional(),
});

/** The cursor of release 0.2.0. */
const singleFile = z.object({
  current: position.optional(),
  rotated: z.object({ path: z.string(), position }).optional(),
});

export const fileCursor = z.union([trackedFiles, singleFile]);

export type FileCursor = z.output<typeof fileCursor>;
export type TrackedFiles = z.output<typeof trackedFiles>;
export type TrackedFile = z.output<typeof trackedFile>;

export const START: FilePosition = positionOf(0, Buffer.alloc(0));

export function trackedOf(cursor: FileCursor, source: string): TrackedFiles {
  if ('seen' in cursor) return cursor;
  const { current, rotated } = cursor;
  const upgraded = (path: string, old: z.output<typeof position>): TrackedFile => ({
    ...old,
    path,
    origin: basename(source),
    createdMs: 0,
    size: old.offset,
    progress: 'done',
  });
  return {
    current: current === undefined ? [] : [upgraded(source, current)],
    rotated: rotated === undefined ? [] : [upgraded(rotated.path, rotated.position)],
    seen: [],
    sinceMs: current?.modifiedMs ?? Number.MAX_SAFE_INTEGER,
    directoryMs: 0,
  };
}

/** Whether the source exists, or a writer may still use its rotated file. */
export function hasFile(cursor: FileCursor, source: string): boolean {
  const { current, rotated, isMissing } = trackedOf(cursor, source);
  return isMissing !== true && current.length + rotated.length > 0;
}

/** Where a file is now. */
export function placeOf({
  path,
  stats,
}: DiskFile): Pick<TrackedFile, 'path' | 'inode' | 'createdMs' | 'modifiedMs' | 'size'> {
  const { ino: inode, birthtimeMs: createdMs, mtimeMs: modifiedMs, size } = stats;
  return { path, inode, createdMs, modifiedMs, size };
}

/** File systems reuse an inode at once. Some record no creation time. */
export function isSameFile(tracked: TrackedFile, { stats }: DiskFile): boolean {
  return stats.ino === tracked.inode && [0, stats.birthtimeMs].includes(tracked.createdMs);
}

export function isUnchanged(tracked: TrackedFile, { stats }: DiskFile): boolean {
  return (
    stats.ino === tracked.inode &&
    stats.mtimeMs === tracked.modifiedMs &&
    stats.size === tracked.size
  );
}

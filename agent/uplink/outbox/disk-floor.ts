import { statfsSync } from 'node:fs';

/** File system space available to this process. */
export interface DiskSpace {
  readonly freeBytes: number;
  readonly totalBytes: number;
}

export type ReadSpace = (directory: string) => DiskSpace;

const MEBIBYTE = 1_048_576;
const FLOOR_SHARE = 0.05;
const FLOOR_BYTES_MIN = 16 * MEBIBYTE;
const FLOOR_BYTES_MAX = 512 * MEBIBYTE;

/**
 * The space that the outbox leaves free: 5% of the disk, at least 16 MiB for other writers, and at
 * most 512 MiB, since 5% of a large disk far exceeds any outbox.
 */
export function floorBytes({ totalBytes }: DiskSpace): number {
  return Math.min(FLOOR_BYTES_MAX, Math.max(FLOOR_BYTES_MIN, totalBytes * FLOOR_SHARE));
}

/** @returns the bytes needed to reach the minimum free space; 0 if sufficient or unknown */
export function missingBytes(read: ReadSpace, directory: string): number {
  try {
    const space = read(directory);
    return Math.max(0, floorBytes(space) - space.freeBytes);
  } catch {
    return 0;
  }
}

/** Reads the directory's file system, which the outbox blocks on anyway. See statfs(2). */
export const readSpace: ReadSpace = (directory) => {
  const { bavail, blocks, bsize } = statfsSync(directory);
  return { freeBytes: bavail * bsize, totalBytes: blocks * bsize };
};

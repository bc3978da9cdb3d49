import { type BigIntStats, constants } from 'node:fs';
import { copyFile, lstat, mkdir, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock } from '@/common/base/clock';
import type { Connection } from './connection';

export interface CopyFilesDeps {
  /** The embedded database's directory. */
  readonly directory: string;
  readonly connection: Connection;
  readonly clock: Clock;
}

const WAL = 'pg_wal';
/** Written with each checkpoint. */
const CONTROL = 'global/pg_control';
const PASSES_MAX = 3;

/**
 * Copies a running database like a base backup (PostgreSQL manual, "Continuous Archiving"): all
 * files, then the end of the WAL during a pause. Opening the copy replays concurrent writes. An
 * intervening checkpoint forces another pass; after the last, all changes are copied during the
 * pause.
 */
export async function copyFiles(
  { directory, connection, clock }: CopyFilesDeps,
  target: string,
): Promise<{ pauseMs: number }> {
  const copy = { source: directory, target, clock, copied: new Map<string, string>() };
  const control = () => readFile(join(directory, CONTROL), 'hex');
  await mkdir(target, { mode: 0o700 });
  for (let pass = 1; ; pass += 1) {
    const before = await connection.run(control);
    await copyChanged(copy, '');
    const pauseMs = await connection.run(async () => {
      const startedMs = clock.nowMs();
      const isReplayable = (await control()) === before;
      if (!isReplayable && pass < PASSES_MAX) return undefined;
      await copyChanged(copy, isReplayable ? WAL : '');
      return clock.nowMs() - startedMs;
    });
    if (pauseMs !== undefined) return { pauseMs };
  }
}

interface Copy {
  readonly source: string;
  readonly target: string;
  /**
   * Stamps of the copied files. A file modified during its copy has a different stamp afterwards.
   */
  readonly copied: Map<string, string>;
  readonly clock: Clock;
}

/** Syncs a directory from `source` to `target`; `''` is the root. */
async function copyChanged({ source, target, copied, clock }: Copy, folder: string): Promise<void> {
  const listedMs = clock.wallMs();
  const found = new Map(await list(source, folder));
  for (const [path, facts] of found) {
    const mark = markOf(facts);
    if (copied.get(path) === mark) continue;
    if (facts.isDirectory()) await mkdir(join(target, path), { recursive: true, mode: 0o700 });
    else if (!(await copyIfExists(join(source, path), join(target, path), copied.has(path))))
      continue;
    copied.set(path, isSettled(facts, listedMs) ? mark : '');
  }
  const within = [...copied.keys()].filter((path) => path !== folder && path.startsWith(folder));
  for (const path of within.filter((one) => !found.has(one))) {
    await rm(join(target, path), { recursive: true, force: true });
    copied.delete(path);
  }
}

type Listed = readonly [path: string, facts: BigIntStats];

/**
 * Lists directories before their contents. Runs concurrently, because on a busy server each
 * sequential step would wait for the event loop.
 */
async function list(root: string, folder: string): Promise<Listed[]> {
  const entries = (await readdir(join(root, folder))).map(async (name): Promise<Listed[]> => {
    const path = join(folder, name);
    const facts = await lstat(join(root, path), { bigint: true }).catch(() => undefined);
    if (facts === undefined) return [];
    return [[path, facts], ...(facts.isDirectory() ? await list(root, path) : [])];
  });
  return (await Promise.all(entries)).flat();
}

/**
 * PostgreSQL may delete files during the copy. Without `COPYFILE_EXCL` the target is truncated, even
 * if it is new, and ext4 then writes it to disk on close although it is about to be deleted.
 */
async function copyIfExists(source: string, target: string, replaces: boolean): Promise<boolean> {
  if (replaces) await rm(target, { force: true });
  try {
    await copyFile(source, target, constants.COPYFILE_FICLONE | constants.COPYFILE_EXCL);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
    throw error;
  }
}

function markOf({ ino, size, mtimeNs, ctimeNs }: BigIntStats): string {
  return `${ino} ${size} ${mtimeNs} ${ctimeNs}`;
}

/**
 * File timestamps have a granularity of several milliseconds. A recently written file could change
 * again within the same tick, so it always counts as changed.
 */
function isSettled({ ctimeNs }: BigIntStats, wallMs: number): boolean {
  return BigInt(Math.floor(wallMs)) - ctimeNs / 1_000_000n > TICK_MS;
}

const TICK_MS = 1_000n;

import { createWriteStream, mkdirSync, mkdtempSync, rmSync, type Stats, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { AppError, messageOf } from '@/common/base/errors';
import { withoutLeftovers } from './empty-directories';

/** The owner of the server's directory, if root is working in another user's data. */
export function otherOwnerOf(directory: string): Pick<Stats, 'uid' | 'gid'> | undefined {
  if (process.geteuid?.() !== 0) return undefined;
  const owner =
    statSync(directory, { throwIfNoEntry: false }) ??
    statSync(dirname(directory), { throwIfNoEntry: false });
  return owner?.uid === 0 ? undefined : owner;
}

/**
 * Lets root work as the owner of the server's directory. Unlike a later `chown`, this leaves no
 * root-owned file after an interruption, and writes through none of that user's links as root.
 */
export async function asOwner<Result>(
  directory: string,
  work: () => Promise<Result>,
): Promise<Result> {
  const owner = otherOwnerOf(directory);
  if (owner === undefined) return await work();
  const [gid = 0, groups = []] = [process.getegid?.(), process.getgroups?.()];
  process.setgroups?.([owner.gid]);
  process.setegid?.(owner.gid);
  process.seteuid?.(owner.uid);
  try {
    return await work();
  } finally {
    process.seteuid?.(0);
    process.setegid?.(gid);
    process.setgroups?.(groups);
  }
}

/** Like `asOwner`, with a temporary copy of a file that perhaps only root can read. */
export async function asOwnerWithFile<Result>(
  directory: string,
  file: string,
  work: (readableFile: string) => Promise<Result>,
): Promise<Result> {
  if (otherOwnerOf(directory) === undefined) return await work(file);
  const unreadable = (cause: unknown): never => {
    throw new AppError('INVALID', `Cannot copy ${file} to ${directory}: ${messageOf(cause)}.`);
  };
  const source = await open(file).catch(unreadable);
  const withCopy = async (): Promise<Result> => {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    const copy = join(mkdtempSync(join(directory, 'restore-')), basename(file));
    try {
      await pipeline(source.createReadStream(), createWriteStream(copy)).catch(unreadable);
      return await work(copy);
    } catch (error) {
      if (error instanceof Error) error.message = error.message.replaceAll(copy, () => file);
      throw error;
    } finally {
      rmSync(dirname(copy), { recursive: true, force: true });
    }
  };
  return await asOwner(directory, () => withoutLeftovers(directory, withCopy));
}

import { mkdir, open } from 'node:fs/promises';
import { posix } from 'node:path';
import { AppError } from '@/common/errors';
import { missingBytes, type ReadSpace, readSpace } from '../../uplink/outbox/disk-floor';
import type { FileHash } from '../change';
import { writePieces } from './download';
import { openFile } from './file-reader';
import { FRESH_FILE } from './fresh-file';
import { holdName } from './held-folder';
import { unlessMissing } from './replace-file';

/** See `FileWriter.keep`. */
export async function keepCopy(root: string, path: string, copy: string): Promise<FileHash> {
  await using held = await holdName(root, path);
  await using file = held && (await unlessMissing(openFile(held)));
  if (file === undefined) throw new AppError('NOT_FOUND', `${path} is not there`);
  const stats = await file.stat();
  if (!stats.isFile()) throw new AppError('INVALID', `${path} is no regular file`);
  const folder = posix.dirname(copy);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  requireRoom(folder, stats.size, path);
  await using kept = await open(copy, FRESH_FILE, 0o600);
  const pieces = file.createReadStream({ autoClose: false });
  const digits = await writePieces(kept, pieces, 'sha256');
  await kept.sync();
  return { algorithm: 'sha256', digits };
}

function requireRoom(folder: string, sizeBytes: number, path: string): void {
  const read: ReadSpace = (at) => {
    const space = readSpace(at);
    return { ...space, freeBytes: space.freeBytes - sizeBytes };
  };
  if (missingBytes(read, folder) === 0) return;
  const message = `${path} stays as it is, since ${folder} has no room for a copy of its ${sizeBytes} bytes`;
  throw new AppError('INVALID', message);
}

import { readFile, realpath, stat } from 'node:fs/promises';
import { AppError, messageOf } from '@/common/base/errors';
import { importText, requireImportSize } from '@/common/monitoring/import-file';
import { KUMA_COPY_ADVICE } from '@/common/monitoring/import-limits';
import { readStandardInput } from './read-input';

/**
 * Reads a list of targets, an export or a database, or standard input for `-`.
 * @throws {AppError} INVALID for an unreadable file, or a database whose changes are in its log
 */
export async function readImportFile(file: string): Promise<string> {
  if (file === '-') return importText(await readStandardInput(), 'The input');
  const fail = (error: unknown): never => {
    throw new AppError('INVALID', `Cannot read ${file}: ${messageOf(error)}.`);
  };
  const stats = await stat(file).catch(fail);
  if (stats.isDirectory())
    throw new AppError('INVALID', `${file} is a directory. Give a file in it, such as kuma.db.`);
  requireImportSize(stats.size, file);
  const log = await stat(`${await realpath(file).catch(() => file)}-wal`).catch(() => undefined);
  if (log !== undefined && log.size > 0)
    throw new AppError(
      'INVALID',
      `Nothing was imported, because the latest changes to ${file} are in its write-ahead log. ${KUMA_COPY_ADVICE}`,
    );
  // Without any log beside it, the file may be a copy that left its log behind.
  return importText(await readFile(file).catch(fail), file, log !== undefined);
}

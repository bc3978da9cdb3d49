import { readFile, realpath, stat } from 'node:fs/promises';
import { AppError, messageOf } from '@/common/base/errors';
import { explainAllocation, importText, requireImportSize } from '@/common/monitoring/import-file';
import { KUMA_COPY_ADVICE } from '@/common/monitoring/import-limits';
import { readStandardInput } from './read-input';

/**
 * Reads a list of targets, an export or a database, or standard input for `-`.
 * @throws {AppError} INVALID for an unreadable file, or a database whose changes are in its log
 */
export async function readImportFile(file: string): Promise<string> {
  const fail = (error: unknown): never => {
    if (error instanceof RangeError) explainAllocation(error, file);
    throw new AppError('INVALID', `Cannot read ${file}: ${messageOf(error)}.`);
  };
  if (file === '-') return importText(await readStandardInput().catch(fail), 'The input');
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

import { dataDirectoryMajor, inspectDataDirectory } from '../data-directory';
import { openPgliteSession } from '../transfer/pglite-session';
import type { TransferSession } from '../transfer/transfer-session';
import { openOlderSession, PREVIOUS_MAJOR } from './older-session';
import { removeStaleUpgrades, upgradeDraft } from './take-over';

/**
 * Opens the embedded database for reading, also if no server has upgraded it yet.
 * @param directory locked by the caller
 * @returns `undefined` if the directory has no database
 * @throws {AppError} CONFLICT for unrelated content or an unsupported version
 */
export async function openStoredSession(directory: string): Promise<TransferSession | undefined> {
  if (dataDirectoryMajor(directory) === PREVIOUS_MAJOR) {
    removeStaleUpgrades(directory);
    return await openOlderSession(directory, upgradeDraft(directory, process.pid));
  }
  if (inspectDataDirectory(directory) === 'missing') return undefined;
  return await openPgliteSession(directory);
}

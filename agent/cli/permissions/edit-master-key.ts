import { existsSync } from 'node:fs';
import { keyFilePath, readKeyFile, writeKeyFile } from '@/agent/cluster/transport/key-file';
import { AppError } from '@/common/base/errors';

/**
 * Prepares to set or remove a zone's public master key.
 * @throws {AppError} NOT_FOUND without a zone key, or if another master key would be removed
 */
export function editMasterKey(
  { dataDirectory, zone }: { readonly dataDirectory: string; readonly zone: string },
  publicKey: string,
  revoke: boolean,
): { write(): void } {
  if (!existsSync(keyFilePath(dataDirectory, zone))) {
    throw new AppError(
      'NOT_FOUND',
      `This node has no key for zone ${zone}. Enable gossip on the server or run "opsbro zone key import" first. Requests from the dashboard need no master key.`,
    );
  }
  const keys = readKeyFile(dataDirectory, zone);
  const masterKey = Buffer.from(publicKey, 'base64');
  if (revoke && !(keys.masterKey !== undefined && masterKey.equals(keys.masterKey))) {
    throw new AppError(
      'NOT_FOUND',
      `That is not the master key of zone ${zone}. "opsbro agent allow" shows it.`,
    );
  }
  return {
    write: () =>
      writeKeyFile(dataDirectory, zone, { ...keys, masterKey: revoke ? undefined : masterKey }),
  };
}

import { z } from 'zod';
import { readMasterKey } from '@/agent/cluster/master-key';
import type { Signer } from '@/common/node/ed25519';
import { UsageError } from './usage-error';

export const masterKeyOption = z.string().optional().describe('Zone master key file.');

/** @throws {UsageError} without a path; {AppError} INVALID for a file that is not a master key */
export function requireMasterKey(path: string | undefined): Signer {
  if (path !== undefined) return readMasterKey(path, '');
  throw new UsageError(
    'This requires --master-key FILE. Create the key with "opsbro zone key master --master-key FILE".',
  );
}

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { SYSTEM_DATA_DIRECTORY } from '@/agent/config/load-config';
import { environmentVariables } from '@/agent/platform/env';
import { userDataDirectory } from '@/common/node/install-layout.mjs';

/**
 * Data directories of the system agent and of this user's `opsbro start`, in order of preference.
 * The system agent comes first if it exists and this user can access it.
 */
export function defaultAgentDirectories(): [string, ...string[]] {
  const user = join(userDataDirectory(environmentVariables()), 'agent');
  if (!existsSync(user)) return [SYSTEM_DATA_DIRECTORY];
  return existsSync(join(SYSTEM_DATA_DIRECTORY, 'identity'))
    ? [SYSTEM_DATA_DIRECTORY, user]
    : [user, SYSTEM_DATA_DIRECTORY];
}

import { join } from 'node:path';
import { isWindows } from '@/common/node/is-windows';
import { CONTAINER_ROOT, isContainerAgent } from './container';
import { environmentVariables } from './env';

/** Settings, the allowlist and local packs of an installed agent. */
export const SYSTEM_CONFIG_DIRECTORY: string = isWindows
  ? join(environmentVariables().ProgramData ?? 'C:\\ProgramData', 'OpsBro')
  : `${isContainerAgent ? CONTAINER_ROOT : ''}/etc/opsbro`;

export const SYSTEM_DATA_DIRECTORY: string = isWindows
  ? join(SYSTEM_CONFIG_DIRECTORY, 'data')
  : '/var/lib/opsbro';

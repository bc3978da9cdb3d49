import { createLocalClient } from '@/agent/api/local/local-client';
import { socketPath } from '@/agent/api/local/socket-path';
import { AppError } from '@/common/base/errors';
import type { ServiceDefinition } from './service-definition';
import type { ServiceManager } from './service-manager';

/**
 * Installs the agent as a service, starts it and enables it at boot.
 * @throws {AppError} CONFLICT if an agent outside the service uses the data directory; INVALID with
 *   the system's error
 */
export async function installService(
  manager: ServiceManager,
  definition: ServiceDefinition,
): Promise<void> {
  await refuseOtherAgent(manager, definition.dataDirectory);
  await manager.install(definition);
}

/** @throws {AppError} CONFLICT if an agent outside the service uses the data directory */
export async function refuseOtherAgent(
  manager: ServiceManager | undefined,
  dataDirectory: string,
): Promise<void> {
  if (manager?.isInstalled() === true && (await manager.isRunning())) return;
  const holder = await createLocalClient(socketPath(dataDirectory)).holder();
  if (holder === undefined) return;
  throw new AppError(
    'CONFLICT',
    `The data directory ${dataDirectory} is in use by ${holder}, which is not a service; stop it first with "opsbro agent stop --data ${dataDirectory}".`,
  );
}

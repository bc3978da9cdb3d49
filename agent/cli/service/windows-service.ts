import { SYSTEM_DATA_DIRECTORY } from '@/agent/platform/system-paths';
import { callHelper, HELPER } from '@/agent/platform/windows/helper';
import { findService, parseServices, type WindowsService } from '@/agent/platform/windows/services';
import { AppError } from '@/common/base/errors';
import { SERVICE_NAME } from './service-definition';
import type { ServiceManager } from './service-manager';

/** The helper hosts the service and always runs the agent with the default paths. */
export function windowsService(): ServiceManager {
  const status = (): WindowsService | undefined =>
    findService(parseServices(callHelper('services')), SERVICE_NAME);
  return {
    kind: 'windows',
    name: 'Windows',
    file: HELPER,
    isInstalled: () => status() !== undefined,
    isRunning: async () => status()?.state === 'running',
    async install({ dataDirectory, words }) {
      if (dataDirectory !== SYSTEM_DATA_DIRECTORY || words.includes('--config')) {
        throw new AppError(
          'INVALID',
          `The Windows service always uses ${SYSTEM_DATA_DIRECTORY}. Omit --data and --config.`,
        );
      }
      if (status() === undefined) callHelper('register');
      for (const verb of ['stop', 'enable', 'start']) callHelper(verb, SERVICE_NAME);
    },
    async remove() {
      if (status() === undefined) return [];
      for (const verb of ['stop', 'delete']) callHelper(verb, SERVICE_NAME);
      return [`the service ${SERVICE_NAME}`];
    },
  };
}

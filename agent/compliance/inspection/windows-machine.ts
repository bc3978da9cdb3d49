import { askHelper, HELPER, type RunProgram } from '@/agent/platform/windows/helper';
import { findService, parseServices } from '@/agent/platform/windows/services';
import { AppError } from '@/common/base/errors';
import type { ServiceFacts } from './service-managers';

export interface RegistryValue {
  /** For `other`, `data` is the number of the registry type. */
  readonly type: 'string' | 'dword' | 'other';
  readonly data: string;
}

/** What rules can inspect on Windows. */
export interface WindowsMachine {
  /** @param key below HKEY_LOCAL_MACHINE */
  registryValue(key: string, name: string): Promise<RegistryValue | undefined>;
  service(name: string): Promise<ServiceFacts>;
}

export function createWindowsMachine(run: RunProgram): WindowsMachine {
  const service = async (name: string): Promise<ServiceFacts> => {
    const found = findService(parseServices(await askHelper(run, 'services')), name);
    if (found?.startType === 'unknown') {
      throw new AppError('FORBIDDEN', `the configuration of service ${name} is not readable`);
    }
    const { state = 'stopped', startType = 'disabled' } = found ?? {};
    return {
      isThere: found !== undefined,
      isRunning: state === 'running',
      isRestarting: state !== 'running' && state !== 'stopped',
      isEnabled: startType !== 'manual' && startType !== 'disabled',
      runs: state,
      starts: startType,
      manager: {
        name: 'Windows',
        sign: '',
        facts: service,
        commands: (verb, of) => [[HELPER, verb, of]],
      },
    };
  };
  return {
    service,
    async registryValue(key, name) {
      const output = await askHelper(run, 'registry-get', key, name);
      if (output === '') return undefined;
      const tab = output.indexOf('\t');
      return { type: output.slice(0, tab) as RegistryValue['type'], data: output.slice(tab + 1) };
    },
  };
}

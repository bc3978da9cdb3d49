import type { Machine } from '@/common/node/machine';
import { systemdService } from '@/common/node/systemd-service';
import { disconnectResolved, updateStandby } from './resolved';
import { SERVICE_NAME } from './service-definition';
import type { ServiceManager } from './service-manager';
import { systemdUnit } from './systemd-unit';

export function systemd(machine: Machine): ServiceManager {
  const service = systemdService(machine, SERVICE_NAME);
  return {
    ...service,
    kind: 'systemd',
    name: 'systemd',
    async install(definition) {
      const unit = systemdUnit(definition);
      updateStandby(machine, unit);
      await service.install(unit);
    },
    remove: async () => [...(await disconnectResolved(machine)), ...(await service.remove())],
  };
}

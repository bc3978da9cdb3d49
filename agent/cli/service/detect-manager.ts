import { existsSync } from 'node:fs';
import { AppError } from '@/common/base/errors';
import { isWindows } from '@/common/node/is-windows';
import type { Machine } from '@/common/node/machine';
import { init } from './init';
import { openrc } from './openrc';
import type { ServiceManager } from './service-manager';
import { systemd } from './systemd';
import { windowsService } from './windows-service';

/**
 * Detects the service manager by the state that it creates at boot. Installed files are unreliable:
 * Debian has System V scripts under systemd, and OpenRC may coexist with another init.
 * @throws {AppError} NOT_FOUND with another way to start the agent
 */
export function detectServiceManager(machine: Machine): ServiceManager {
  if (isWindows) return windowsService();
  const has = (path: string) => existsSync(machine.path(path));
  // sd_booted(3)
  if (has('/run/systemd/system')) return systemd(machine);
  if (has('/run/openrc/softlevel') && has('/sbin/openrc-run')) return openrc(machine);
  const hasTool = ['/usr/sbin/update-rc.d', '/sbin/chkconfig', '/usr/sbin/chkconfig'].some(has);
  if (has('/etc/init.d') && hasTool) return init(machine);
  throw new AppError(
    'NOT_FOUND',
    'systemd, OpenRC and System V init were not found. Configure your service manager to run "opsbro agent start".',
  );
}

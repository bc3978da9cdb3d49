import { existsSync } from 'node:fs';
import { AppError } from '@/common/base/errors';
import { type Machine, runOrThrow } from '@/common/node/machine';
import { placeFile, removeFile } from '@/common/node/place-file';
import { initScript } from './init-script';
import { SERVICE_NAME } from './service-definition';
import type { ServiceManager } from './service-manager';

const FILE = `/etc/init.d/${SERVICE_NAME}`;

/** System V init. Debian's update-rc.d(8) or Red Hat's chkconfig(8) enables the service at boot. */
export function init(machine: Machine): ServiceManager {
  const path = machine.path(FILE);
  return {
    kind: 'init',
    name: 'System V init',
    file: FILE,
    isInstalled: () => existsSync(path),
    async isRunning() {
      return (await machine.run(path, ['status'])).code === 0;
    },
    async install(definition) {
      placeFile(path, initScript(definition), 0o755);
      await atBoot(machine, [SERVICE_NAME, 'defaults'], ['--add', SERVICE_NAME]);
      await runOrThrow(machine, path, 'restart');
    },
    async remove() {
      if (!existsSync(path)) return [];
      await runOrThrow(machine, path, 'stop');
      removeFile(path);
      await atBoot(machine, [SERVICE_NAME, 'remove'], ['--del', SERVICE_NAME]);
      return [FILE];
    },
  };
}

const NOT_FOUND = 127;

async function atBoot(
  machine: Machine,
  debian: readonly string[],
  redHat: readonly string[],
): Promise<void> {
  const first = await machine.run('update-rc.d', debian);
  if (first.code === 0) return;
  if (first.code !== NOT_FOUND) {
    throw new AppError('INVALID', `"update-rc.d ${debian.join(' ')}": ${first.output}`);
  }
  await runOrThrow(machine, 'chkconfig', ...redHat);
}

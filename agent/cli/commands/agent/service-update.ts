import { readFileSync } from 'node:fs';
import { loadConfig } from '@/agent/config/load-config';
import { AppError } from '@/common/base/errors';
import { runOrThrow, systemMachine } from '@/common/node/machine';
import { placeFile } from '@/common/node/place-file';
import { requireRoot } from '@/common/node/require-root';
import { defineCommand } from '../../define-command';
import { planService } from '../../service/configure-service';
import { installedService } from '../../service/installed-service';
import { systemdUnit, UNIT_HEADER } from '../../service/systemd-unit';

export default defineCommand({
  path: 'agent service-update',
  summary: 'Update the installed systemd unit, without enabling or restarting it.',
  options: {},
  arguments: {},
  async run(given) {
    requireRoot('opsbro agent service-update');
    const machine = systemMachine();
    const { manager, paths } = installedService(machine) ?? {};
    if (manager?.kind !== 'systemd') {
      given.out.line('The agent is not installed as a systemd service.');
      return 0;
    }
    const installed = readFileSync(manager.file, 'utf8');
    if (paths === undefined || !installed.startsWith(UNIT_HEADER)) {
      throw new AppError(
        'INVALID',
        `${manager.file} is customised and was not updated. Replace it with "opsbro agent service-install".`,
      );
    }
    const config = { ...loadConfig({ ...given, flags: paths }), configFile: paths.config };
    const unit = systemdUnit(planService(config, given.out).definition);
    if (unit === installed) {
      given.out.line(`${manager.file} is up to date.`);
      return 0;
    }
    const previous = `${paths.data}/previous-unit`;
    placeFile(previous, installed, 0o600);
    placeFile(manager.file, unit, 0o644);
    await runOrThrow(machine, 'systemctl', 'daemon-reload');
    given.out.line(`Updated ${manager.file}. The previous version is in ${previous}.`);
    return 0;
  },
});

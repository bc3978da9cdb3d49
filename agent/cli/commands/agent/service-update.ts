import { readFileSync } from 'node:fs';
import { loadConfig } from '@/agent/config/load-config';
import { withCurrentHeapLimit } from '@/agent/heap-limit';
import { AppError } from '@/common/base/errors';
import { runOrThrow, systemMachine } from '@/common/node/machine';
import { placeFile } from '@/common/node/place-file';
import { requireRoot } from '@/common/node/require-root';
import { defineCommand } from '../../define-command';
import { planService } from '../../service/configure-service';
import { installedService } from '../../service/installed-service';
import { resolvedWarning } from '../../service/resolved';
import { systemdUnit, UNIT_HEADER } from '../../service/systemd-unit';

export default defineCommand({
  path: 'agent service-update',
  summary: 'Update the installed service, without enabling or restarting it.',
  options: {},
  arguments: {},
  async run(given) {
    requireRoot('opsbro agent service-update');
    const machine = systemMachine();
    const { manager, paths } = installedService(machine) ?? {};
    if (manager === undefined || manager.kind === 'windows') {
      given.out.line('The agent is not installed as a systemd, OpenRC or System V service.');
      return 0;
    }
    const installed = readFileSync(manager.file, 'utf8');
    if (manager.kind !== 'systemd') {
      // An init script has no drop-ins, so it may hold an administrator's edits.
      const script = withCurrentHeapLimit(installed);
      if (script === installed) given.out.line(`${manager.file} is up to date.`);
      else {
        placeFile(manager.file, script, 0o755);
        given.out.line(`Updated the heap limit in ${manager.file}.`);
      }
      return 0;
    }
    const warning = await resolvedWarning(machine);
    if (warning !== undefined) given.out.error(`Warning: ${warning}`);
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

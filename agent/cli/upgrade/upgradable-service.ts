import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { createLocalClient } from '@/agent/api/local/local-client';
import { socketPath } from '@/agent/api/local/socket-path';
import { AppError } from '@/common/base/errors';
import { isWindows } from '@/common/node/is-windows';
import type { Machine } from '@/common/node/machine';
import { systemClock } from '@/common/node/system-clock';
import { installedService } from '../service/installed-service';
import { SERVICE_NAME } from '../service/service-definition';
import { UNIT_HEADER } from '../service/systemd-unit';
import { tryInfo } from '../service/wait-until-connected';
import type { AgentProbe } from './watch-agent';

export interface UpgradableService {
  readonly unit: string;
  readonly paths: { readonly data: string; readonly config: string | undefined };
  readonly probe: AgentProbe;
}

/** @throws {AppError} unless the agent is a systemd service with a generated unit */
export function upgradableService(machine: Machine): UpgradableService {
  if (isWindows)
    throw new AppError('INVALID', 'Windows agents cannot upgrade themselves. Install the new MSI.');
  const { manager, paths } = installedService(machine) ?? {};
  if (manager?.kind !== 'systemd') {
    throw new AppError(
      'INVALID',
      `Upgrades need a systemd service, but this agent ${manager ? `runs under ${manager.name}` : 'is not installed as a service'}. Install the new version the same way as the old one.`,
    );
  }
  const unit = readFileSync(manager.file, 'utf8');
  if (paths === undefined || !unit.startsWith(UNIT_HEADER)) {
    throw new AppError(
      'INVALID',
      `${manager.file} is customised. Move the changes to a drop-in and run "opsbro agent service-install".`,
    );
  }
  const client = createLocalClient(socketPath(paths.data));
  const probe: AgentProbe = {
    async process() {
      const words = ['show', '--property=MainPID,ExecMainStatus', `${SERVICE_NAME}.service`];
      const { output } = await machine.run('systemctl', words);
      const value = (name: string) =>
        Number(new RegExp(`^${name}=(\\d+)`, 'm').exec(output)?.[1] ?? 0);
      return { pid: value('MainPID'), exitStatus: value('ExecMainStatus') };
    },
    info: () => tryInfo(client),
    nowMs: () => systemClock.nowMs(),
    sleep,
  };
  return { unit, paths, probe };
}

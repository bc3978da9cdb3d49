import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Command } from 'commander';
import { AppError } from '@/common/base/errors';
import { type Machine, systemMachine } from '@/common/node/machine';
import { requireRoot } from '@/common/node/require-root';
import { systemdService } from '@/common/node/systemd-service';
import type { CliTools, JsonOption } from '../cli-tools';
import { integerUpTo } from '../integer-argument';
import { prepareServiceAccount, SERVICE_USER } from '../service-account';
import {
  SERVER_SERVICE,
  SERVICE_DATA_DIRECTORY,
  SERVICE_ENVIRONMENT_FILE,
  type ServerService,
  serverUnit,
} from '../service-unit';

type InstallOptions = JsonOption &
  Pick<ServerService, 'data' | 'user' | 'host' | 'port'> & { readonly start: boolean };

const START_TIMEOUT_MS = 180_000;
const POLL_INTERVAL_MS = 250;

/** `service-install` and `service-uninstall`. */
export function addServiceCommands(
  program: Command,
  tools: CliTools,
  projectDirectory: string,
): void {
  program
    .command('service-install')
    .description('Install and start the server as a systemd service.')
    .option('--data <dir>', 'Data directory.', SERVICE_DATA_DIRECTORY)
    .option('--user <name>', 'Account that runs the server.', SERVICE_USER)
    .option('--host <address>', 'Address to listen on.', '127.0.0.1')
    .option('--port <port>', 'Port to listen on.', integerUpTo(65_535), 7788)
    .option('--no-start', 'Install without starting, for example to restore a backup first.')
    .option('--json', 'Print JSON.')
    .action((options: InstallOptions) => install(tools, options, projectDirectory));
  program
    .command('service-uninstall')
    .alias('service-remove')
    .description('Stop and remove the systemd service. Keeps all data.')
    .option('--json', 'Print JSON.')
    .action((options: JsonOption) => uninstall(tools, options));
}

async function install(
  tools: CliTools,
  options: InstallOptions,
  projectDirectory: string,
): Promise<void> {
  requireRoot('opsbro server service-install');
  const machine = systemMachine();
  requireSystemd(machine);
  const service = systemdService(machine, SERVER_SERVICE);
  const data = resolve(options.data);
  const client = tools.client({ data });
  const serverPid = () => client.pid().catch(() => undefined);

  const existingPid = await serverPid();
  if (existingPid !== undefined && existingPid !== (await servicePid(machine))) {
    throw new AppError(
      'CONFLICT',
      `Another server (PID ${existingPid}) is using ${data}. Stop it first.`,
    );
  }
  const definition = { ...options, data, projectDirectory, nodePath: process.execPath };
  await prepareServiceAccount(machine, definition);
  await service.install(serverUnit(definition), options);

  // systemd reports success as soon as the process exists. Wait until the server responds.
  const deadlineMs = tools.clock.nowMs() + START_TIMEOUT_MS;
  while (options.start && (await serverPid()) === undefined) {
    if (!(await service.isRunning()) || tools.clock.nowMs() > deadlineMs) {
      throw new AppError(
        'UNREACHABLE',
        `The service is installed, but the server did not start. See "journalctl -u ${SERVER_SERVICE}".`,
      );
    }
    await sleep(POLL_INTERVAL_MS);
  }

  const { out } = tools;
  if (options.json) return out.json({ unit: service.file, data, user: options.user });
  out.line(
    options.start
      ? `The server is running as user ${options.user} (${service.file}).`
      : `Installed ${service.file}. Start it with "systemctl start ${SERVER_SERVICE}".`,
  );
  out.line(`Data: ${data}`);
  out.line(`Optional settings: ${SERVICE_ENVIRONMENT_FILE}`);
  if (options.start && (await client.api.auth.setUpState.query()).needed) {
    out.line(`To create the first admin, run "opsbro server setup-link --data ${data}".`);
  }
}

async function uninstall({ out }: CliTools, options: JsonOption): Promise<void> {
  requireRoot('opsbro server service-uninstall');
  const removed = await systemdService(systemMachine(), SERVER_SERVICE).remove();
  if (options.json) out.json({ removed });
  else if (removed.length === 0) out.line('The server service is not installed.');
  else out.line(`Removed ${removed.join(', ')}. Data, settings and the service account remain.`);
}

function requireSystemd(machine: Machine): void {
  if (existsSync(machine.path('/run/systemd/system'))) return;
  throw new AppError(
    'NOT_FOUND',
    'systemd is not running on this host. Configure your service manager to run "opsbro start".',
  );
}

async function servicePid(machine: Machine): Promise<number> {
  const args = ['show', '--property=MainPID', '--value', SERVER_SERVICE];
  return Number((await machine.run('systemctl', args)).output);
}

import { existsSync, mkdirSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { SERVER_SERVICE, SERVICE_ENVIRONMENT_FILE } from '@/common/admin/installation';
import { AppError } from '@/common/base/errors';
import { aliasOf, type ValuesOf } from '@/common/node/cli/command';
import { type Machine, systemMachine } from '@/common/node/machine';
import { requireRoot } from '@/common/node/require-root';
import { systemdService } from '@/common/node/systemd-service';
import { type CliTools, defineCommand, type JsonOption } from '../define-command';
import { integerUpTo, jsonOption, text } from '../options';
import { prepareServiceAccount, SERVICE_USER } from '../service-account';
import { SERVICE_DATA_DIRECTORY, serverUnit } from '../service-unit';

type InstallOptions = ValuesOf<typeof INSTALL_OPTIONS>;

const START_TIMEOUT_MS = 180_000;
const POLL_INTERVAL_MS = 250;

const INSTALL_OPTIONS = {
  data: text('dir', `Data directory. Default: ${SERVICE_DATA_DIRECTORY}.`).default(
    SERVICE_DATA_DIRECTORY,
  ),
  user: text('name', `Account that runs the server. Default: ${SERVICE_USER}.`).default(
    SERVICE_USER,
  ),
  host: text('address', 'Address to listen on. Default: 127.0.0.1.').default('127.0.0.1'),
  port: integerUpTo(65_535, 'Port to listen on. Default: 7788.').default(7788),
  start: z
    .boolean()
    .default(true)
    .describe('Install without starting, for example to restore a backup first.'),
  json: jsonOption,
};

const uninstallCommand = defineCommand({
  path: 'service-uninstall',
  summary: 'Stop and remove the systemd service. Keeps all data.',
  options: { json: jsonOption },
  arguments: {},
  run: (given) => uninstall(given, given.options),
});

export const SERVICE_COMMANDS = [
  defineCommand({
    path: 'service-install',
    summary: 'Install and start the server as a systemd service.',
    options: INSTALL_OPTIONS,
    arguments: {},
    run: (given) => install(given, given.options, given.projectDirectory),
  }),
  uninstallCommand,
  aliasOf(uninstallCommand, 'service-remove'),
];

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
  const client = tools.consoleClient({ data });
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
  mkdirSync(machine.path(dirname(SERVICE_ENVIRONMENT_FILE)), { recursive: true, mode: 0o755 });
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

import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { AppError } from '@/common/base/errors';
import { fsyncDirectory } from '@/common/node/atomic-file';
import { type Machine, SYSTEM_ENVIRONMENT } from '@/common/node/machine';
import { placeFile } from '@/common/node/place-file';
import { systemdService } from '@/common/node/systemd-service';
import { SERVICE_NAME } from '../service/service-definition';
import type { Installer, UpgradePlan } from './installer';
import { lastLines, runToEnd } from './run-to-end';

/** Downloads and scripts of the running upgrade. The agent's sandbox cannot write here. */
export const WORK_DIRECTORY = '/var/lib/opsbro-upgrade';
const INSTALL = join(WORK_DIRECTORY, 'install.sh');
/** Exists exactly while the upgrade is neither committed nor rolled back. */
const ROLL_BACK = join(WORK_DIRECTORY, 'roll-back.sh');
const GUARD = join(WORK_DIRECTORY, 'guard.sh');
const PREVIOUS_UNIT = join(WORK_DIRECTORY, 'previous-unit');
const LOG = join(WORK_DIRECTORY, 'step.log');

/** Held by the upgrading process. The kernel releases it when that ends. */
const UPGRADE_LOCK = '/run/opsbro-upgrade.lock';
/** Held by a step, which may outlive that process. */
const STEP_LOCK = '/run/opsbro-upgrade-step.lock';
const LOCK_HELD = 75;

export const GUARD_SERVICE = 'opsbro-upgrade-guard';
const AGENT_UNIT = `/etc/systemd/system/${SERVICE_NAME}.service`;

/**
 * Makes an upgrade complete or not happen. From the first change until the commit, a guard service
 * waits for this process's lock, and runs the rollback script if it gets it: after a kill at once,
 * and after a power failure at boot. The scripts need neither version of the agent.
 */
export class UpgradeTransaction {
  readonly #lock: number;
  readonly #guard: ReturnType<typeof systemdService>;

  private constructor(machine: Machine, lock: number) {
    this.#lock = lock;
    this.#guard = systemdService(machine, GUARD_SERVICE);
  }

  /** @throws {AppError} CONFLICT while another upgrade runs or is being rolled back */
  static async open(machine: Machine): Promise<UpgradeTransaction> {
    const fd = openSync(UPGRADE_LOCK, 'w', 0o600);
    // The lock belongs to the open file, so it outlasts flock(1).
    const { code, output } = await runToEnd('flock', ['-n', '-E', `${LOCK_HELD}`, '3'], { fd });
    if (code !== 0 || existsSync(ROLL_BACK)) {
      closeSync(fd);
      if (code === LOCK_HELD) throw new AppError('CONFLICT', 'Another agent upgrade is running.');
      throw new AppError(
        'CONFLICT',
        code === 0
          ? `An earlier upgrade is not rolled back yet. See "journalctl -u ${GUARD_SERVICE}".`
          : `Cannot lock ${UPGRADE_LOCK} with flock from util-linux: ${output}.`,
      );
    }
    const transaction = new UpgradeTransaction(machine, fd);
    await transaction.#clear();
    mkdirSync(WORK_DIRECTORY, { mode: 0o700 });
    return transaction;
  }

  /** Starts the guard. The installed agent is still unchanged. */
  async begin(plan: UpgradePlan, { command }: Pick<Installer, 'command'>): Promise<void> {
    placeFile(PREVIOUS_UNIT, readFileSync(AGENT_UNIT, 'utf8'), 0o644);
    placeFile(INSTALL, installStep(plan, command), 0o600);
    placeFile(GUARD, GUARD_SCRIPT, 0o600);
    await this.#guard.install(GUARD_UNIT);
    placeFile(ROLL_BACK, rollBackStep(plan), 0o600);
  }

  /** Installs the new version and restarts the service. @throws {AppError} */
  install(): Promise<void> {
    return runStep(INSTALL);
  }

  /** Restores the old version and restarts the service. @throws {AppError} */
  rollBack(): Promise<void> {
    return runStep(ROLL_BACK);
  }

  commit(): void {
    rmSync(ROLL_BACK);
    fsyncDirectory(WORK_DIRECTORY);
  }

  /** Releases the lock. If the rollback is still due, the guard retries it. */
  async close(): Promise<void> {
    try {
      if (!existsSync(ROLL_BACK)) await this.#clear();
    } finally {
      closeSync(this.#lock);
    }
  }

  async #clear(): Promise<void> {
    await this.#guard.remove();
    rmSync(WORK_DIRECTORY, { recursive: true, force: true });
  }
}

/** A step has its own unit, so that stopping the caller's unit does not kill the package manager. */
const STEP_UNIT = ['--quiet', '--collect', '--service-type=oneshot'];

async function runStep(script: string): Promise<void> {
  rmSync(LOG, { force: true });
  const { code, output } = await runToEnd('systemd-run', [...STEP_UNIT, '/bin/sh', script]);
  if (code === 0) return;
  const log = existsSync(LOG) ? lastLines(readFileSync(LOG, 'utf8')) : '';
  throw new AppError('INVALID', log || output);
}

const STEP_START = `set -eu
export PATH=${SYSTEM_ENVIRONMENT.PATH} LC_ALL=C
umask 077
exec 9>${STEP_LOCK}
flock 9
[ -e ${ROLL_BACK} ] || exit 0
exec >${LOG} 2>&1
umask 022`;

const SYNC = 'sync -f /etc /usr /var/lib';

function installStep({ install }: UpgradePlan, command: string): string {
  return `${STEP_START}
${SYNC}
${install}
${command} agent service-update
${SYNC}
systemctl restart ${SERVICE_NAME}.service
`;
}

function rollBackStep({ restore }: UpgradePlan): string {
  return `${STEP_START}
# An administrator has since installed another version, or removed the agent.
superseded() {
  rm ${ROLL_BACK}
  exit 0
}
${restore}
cp ${PREVIOUS_UNIT} ${AGENT_UNIT}.new
mv -f ${AGENT_UNIT}.new ${AGENT_UNIT}
${SYNC}
systemctl daemon-reload
systemctl restart ${SERVICE_NAME}.service
rm ${ROLL_BACK}
`;
}

const GUARD_SCRIPT = `set -eu
umask 077
exec 8>${UPGRADE_LOCK}
flock 8
if [ -e ${ROLL_BACK} ]; then
  echo 'An agent upgrade did not finish. Rolling back.'
  systemd-run ${STEP_UNIT.join(' ')} /bin/sh ${ROLL_BACK} || { cat ${LOG}; exit 1; }
fi
systemctl disable --quiet ${GUARD_SERVICE}.service
rm -rf /etc/systemd/system/${GUARD_SERVICE}.service ${WORK_DIRECTORY}
systemctl daemon-reload
`;

const GUARD_UNIT = `# Written by "opsbro agent upgrade", and removed when the upgrade ends.
[Unit]
Description=Rollback of an interrupted OpsBro agent upgrade
ConditionPathExists=${GUARD}
StartLimitIntervalSec=0

[Service]
Type=exec
ExecStart=/bin/sh ${GUARD}
Restart=on-failure
RestartSec=30

[Install]
WantedBy=multi-user.target
`;

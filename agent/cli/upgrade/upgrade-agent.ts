import { statfsSync } from 'node:fs';
import { resolve } from 'node:path';
import { type ConfigInputs, loadConfig } from '@/agent/config/load-config';
import { version as installedVersion } from '@/agent/platform/version';
import { readServerFile } from '@/agent/uplink/server-file';
import type { UplinkStatus } from '@/agent/uplink/uplink-status';
import { AppError, messageOf } from '@/common/base/errors';
import { formatBytes } from '@/common/base/format';
import { buildVersion, compareBuildVersions, SIGNED_BUILD_FILE } from '@/common/fleet/agent-build';
import type { Machine } from '@/common/node/machine';
import { requireRoot } from '@/common/node/require-root';
import { programStart } from '../service/program-start';
import { SERVICE_NAME } from '../service/service-definition';
import {
  type BuildSource,
  directorySource,
  fetchSignedFile,
  findSignedFile,
  serverSource,
} from './build-source';
import { findInstaller } from './find-installer';
import type { Installer, UpgradePlan } from './installer';
import { trustedKeys } from './trusted-keys';
import { type UpgradableService, upgradableService } from './upgradable-service';
import { GUARD_SERVICE, UpgradeTransaction, WORK_DIRECTORY } from './upgrade-transaction';
import { watchAgent } from './watch-agent';

/** `refused`: nothing was changed. `failed`: the host needs attention. */
export interface UpgradeResult {
  readonly outcome: 'upgraded' | 'current' | 'refused' | 'rolled-back' | 'failed';
  readonly message: string;
}

export interface UpgradeRequest {
  readonly to: string;
  /** A directory with the signed build, instead of the server. */
  readonly from: string | undefined;
  /** The same for the installed version. */
  readonly previous: string | undefined;
  readonly steadyMs: number;
  readonly timeoutMs: number;
  readonly inputs: ConfigInputs;
  readonly machine: Machine;
  progress(text: string): void;
}

/** An archive unpacks to less than three times its size, and is kept beside its files. */
const SPACE_PER_DOWNLOADED_BYTE = 5;
const SPARE_BYTES = 32 * 1_048_576;
const RESTORED_STEADY_MS = 2_000;

/**
 * Replaces this agent with a signed build, and rolls back unless that runs steadily.
 * @throws {AppError} only before anything has changed
 */
export async function upgradeAgent(request: UpgradeRequest): Promise<UpgradeResult> {
  const { to, machine } = request;
  if (!buildVersion.safeParse(to).success)
    throw new AppError('INVALID', `Expected a version such as --to 0.2.1; got "${to}".`);
  requireRoot('opsbro agent upgrade');
  const service = upgradableService(machine);
  const inputs = serviceInputs(request.inputs, service);
  const transaction = await UpgradeTransaction.open(machine);
  try {
    const uplink = await runningUplink(service);
    if (to === installedVersion)
      return { outcome: 'current', message: `The agent already runs ${to}.` };
    if (compareBuildVersions(to, installedVersion) <= 0)
      throw new AppError('CONFLICT', `${to} is older than the installed ${installedVersion}.`);
    const installer = await findInstaller(machine, programStart(), service.unit);
    const plan = await prepare({ ...request, inputs }, installer, uplink);
    await transaction.begin(plan, installer);
    const mustConnect = uplink.state === 'connected';
    return await replace(request, { transaction, service, plan, mustConnect });
  } finally {
    await transaction
      .close()
      .catch((error: unknown) => request.progress(`Failed to clean up: ${messageOf(error)}`));
  }
}

function serviceInputs(inputs: ConfigInputs, { paths }: UpgradableService): ConfigInputs {
  for (const name of ['data', 'config'] as const) {
    const given = inputs.flags[name];
    if (given !== undefined && resolve(given) !== paths[name]) {
      throw new AppError(
        'INVALID',
        `The agent service does not use --${name} ${given}. Omit the option.`,
      );
    }
  }
  return { ...inputs, flags: paths };
}

/** The running agent is the baseline for the health of the new one. */
async function runningUplink({ probe }: UpgradableService): Promise<UplinkStatus> {
  const info = await probe.info();
  if (info?.version === installedVersion) return info.uplink;
  const state = info === undefined ? 'is not running' : `runs ${info.version}`;
  throw new AppError(
    'CONFLICT',
    `${installedVersion} is installed, but the agent ${state}. Run "systemctl restart ${SERVICE_NAME}" first.`,
  );
}

/** Fetches and verifies everything that the upgrade and its rollback need. */
async function prepare(
  request: UpgradeRequest,
  installer: Installer,
  uplink: UplinkStatus,
): Promise<UpgradePlan> {
  const { to, from, previous, inputs, progress } = request;
  const wanted = { ...installer, keys: trustedKeys(inputs) };
  if (previous !== undefined && !installer.needsPrevious)
    throw new AppError('INVALID', '--previous applies only to a .deb or .rpm. Omit it.');
  const { dataDirectory, serverKey } = loadConfig(inputs);
  const pins = [...(readServerFile(dataDirectory)?.keys ?? []), serverKey].filter(Boolean);
  const server = serverSource(uplink, pins);
  if (from !== undefined) await refuseNewerThanServer(server, request);
  const fetch = async (version: string, directory: string | undefined) => {
    const source = directory === undefined ? server : directorySource(directory);
    const file = await findSignedFile(source, { ...wanted, version });
    for (const path of [WORK_DIRECTORY, installer.directory]) requireSpace(path, file.sizeBytes);
    progress(`Fetching ${file.name} from ${source.name}.`);
    return { ...file, path: await fetchSignedFile(source, version, file, WORK_DIRECTORY) };
  };
  const { path, sha256 } = await fetch(to, from);
  const old = installer.needsPrevious
    ? await fetch(installedVersion, previous).catch(withoutRollback)
    : undefined;
  return await installer.prepare({ version: to, path, sha256, previousPath: old?.path });
}

/** Local files are also for hosts that cannot reach the server, which leaves its version unknown. */
async function refuseNewerThanServer(
  server: BuildSource,
  { to, progress }: UpgradeRequest,
): Promise<void> {
  try {
    (await server.open(to, SIGNED_BUILD_FILE)).destroy();
  } catch (error) {
    if (!AppError.is(error) || error.code === 'CONFLICT') throw error;
    if (error.code === 'UNREACHABLE')
      progress(`Cannot check that the server runs ${to} or newer, because it is unreachable.`);
  }
}

function withoutRollback(error: unknown): never {
  if (!AppError.is(error)) throw error;
  throw new AppError(
    error.code,
    `A rollback needs the signed package of the installed ${installedVersion}; publish it, or name it with --previous. ${error.message}`,
  );
}

function requireSpace(directory: string, downloadBytes: number): void {
  const { bavail, bsize } = statfsSync(directory);
  const neededBytes = downloadBytes * SPACE_PER_DOWNLOADED_BYTE + SPARE_BYTES;
  if (bavail * bsize >= neededBytes) return;
  throw new AppError(
    'CONFLICT',
    `${directory} has ${formatBytes(bavail * bsize)} free, but the upgrade needs ${formatBytes(neededBytes)}.`,
  );
}

interface Replacement {
  readonly transaction: UpgradeTransaction;
  readonly service: UpgradableService;
  readonly plan: UpgradePlan;
  readonly mustConnect: boolean;
}

/** Never throws. */
async function replace(request: UpgradeRequest, replacement: Replacement): Promise<UpgradeResult> {
  const { to, steadyMs, timeoutMs, progress } = request;
  const { transaction, service, plan, mustConnect } = replacement;
  let failure = `Installing ${to} failed`;
  try {
    progress(`Installing ${to}.`);
    await transaction.install();
    failure = `The agent ${to} did not run steadily`;
    progress('Waiting until the new agent runs steadily.');
    await watchAgent(service.probe, { version: to, mustConnect, steadyMs, timeoutMs });
    transaction.commit();
  } catch (error) {
    return await rollBack(request, replacement, `${failure}: ${clauseOf(error)}.`);
  }
  try {
    plan.cleanUp?.();
  } catch (error) {
    progress(`Failed to remove older versions: ${messageOf(error)}`);
  }
  return { outcome: 'upgraded', message: `Upgraded the agent from ${installedVersion} to ${to}.` };
}

async function rollBack(
  { timeoutMs, progress }: UpgradeRequest,
  { transaction, service }: Replacement,
  reason: string,
): Promise<UpgradeResult> {
  const version = installedVersion;
  let log = GUARD_SERVICE;
  try {
    progress(`Rolling back to ${version}.`);
    await transaction.rollBack();
    log = SERVICE_NAME;
    const steadyMs = RESTORED_STEADY_MS;
    await watchAgent(service.probe, { version, mustConnect: false, steadyMs, timeoutMs });
    return { outcome: 'rolled-back', message: `${reason} Rolled back to ${version}.` };
  } catch (error) {
    return {
      outcome: 'failed',
      message: `${reason} The rollback to ${version} also failed (${clauseOf(error)}); see "journalctl -u ${log}".`,
    };
  }
}

function clauseOf(error: unknown): string {
  return messageOf(error).replace(/\.$/, '');
}

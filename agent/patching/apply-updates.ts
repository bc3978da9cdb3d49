import { AppError } from '@/common/base/errors';
import { formatPlural } from '@/common/base/format';
import { clipped } from '@/common/base/text';
import {
  PATCH_LIMITS,
  type PackageChange,
  type UnappliedUpdate,
  type UpdateResult,
  type UpdateSelection,
} from '@/common/fleet/patch';
import { requireBootSpace } from './boot-space';
import { PackageCommands } from './package-commands';
import { type RestartDeps, type Restarts, restartServices } from './restart-services';
import { failureText } from './update-failure';
import type { UpdateManager } from './update-managers';
import type { Query, UpdatePlan } from './update-plan';

export interface SecurityUpdates {
  readonly names: readonly string[];
  /** Repositories with pending updates that do not mark security updates. */
  readonly unclassified: readonly string[];
  /** The same for third-party apt origins, which are only a warning. */
  readonly unmarkedOrigins: readonly string[];
}

export interface ApplyDeps extends RestartDeps {
  readonly manager: UpdateManager;
  /** @throws {AppError} if they cannot be identified */
  securityUpdates(): Promise<SecurityUpdates>;
  rebootReasons(): Promise<readonly string[]>;
}

export interface ApplyOptions {
  readonly updates: UpdateSelection;
  readonly refresh: boolean;
  readonly downloadOnly: boolean;
  readonly restart: boolean;
  readonly lockWaitMs: number;
}

export type ApplyResult = UpdateResult &
  Required<Pick<UpdateResult, 'unapplied' | 'stale' | 'restarted'>>;

type Outcome = Pick<UpdateResult, 'outcome' | 'message' | 'packages'>;

const NO_ADVISORIES =
  'No advisories: its security updates cannot be selected. Install all updates, or name packages.';
const NOT_SELECTED =
  'Skipped: the package manager does not offer its security update. Check pins and priorities.';

/** Updates this host's packages. Expected failures are a result, with what did change. */
export async function applyUpdates(options: ApplyOptions, deps: ApplyDeps): Promise<ApplyResult> {
  const update = new Update(options, deps);
  let result: Outcome;
  try {
    result = await update.apply();
  } catch (error) {
    if (!AppError.is(error)) throw error;
    result = { outcome: 'failed', message: error.message, packages: [] };
  }
  const { absent, unapplied } = update;
  const hasFailed = result.outcome === 'failed';
  const { restarted, error }: Restarts =
    options.restart && !hasFailed ? await restartServices(deps) : { restarted: [] };
  const stale = await deps.stalePrograms();
  const installed = result.outcome === 'downloaded' ? [] : result.packages;
  const rebootReasons = [
    ...(await deps.rebootReasons()),
    ...installed
      .filter(({ name }) => deps.manager.needsReboot?.test(name))
      .map(({ name }) => `${name} was updated`),
    ...stale.filter(({ fix }) => fix === 'reboot').map(({ name }) => `${name} uses replaced files`),
  ];
  const notes = [
    note(
      'Not updated:',
      unapplied.map(({ name }) => name),
    ),
    note('Not installed:', absent),
    note('Warning: security updates are not marked in', update.unmarkedOrigins),
    note('Restarted', restarted),
  ];
  const message = [error, result.message, ...(hasFailed ? [] : notes)].filter(Boolean).join(' ');
  const limit = PATCH_LIMITS.packages;
  return {
    outcome: error === undefined ? result.outcome : 'failed',
    message: clipped(message, PATCH_LIMITS.messageLength),
    packages: result.packages.slice(0, PATCH_LIMITS.listed),
    ...(absent.length > 0 && { absent }),
    unapplied: unapplied
      .slice(0, limit)
      .map(({ name, reason }) => ({ name: clipped(name, 200), reason: clipped(reason, 400) })),
    stale: stale
      .slice(0, limit)
      .map(({ name, fix }) => ({ name: clipped(name, 200), isRestartable: fix === 'restart' })),
    restarted: restarted.slice(0, limit).map((name) => clipped(name, 200)),
    rebootReasons: rebootReasons.slice(0, 20).map((reason) => clipped(reason, 200)),
  };
}

class Update {
  /** Named packages that are not installed. */
  absent: string[] = [];
  unapplied: readonly UnappliedUpdate[] = [];
  unmarkedOrigins: readonly string[] = [];
  readonly #options: ApplyOptions;
  readonly #deps: ApplyDeps;
  readonly #commands: PackageCommands;
  readonly #query: Query = (...words) => this.#commands.run(words, false);

  constructor(options: ApplyOptions, deps: ApplyDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#commands = new PackageCommands(deps, options.lockWaitMs);
  }

  async apply(): Promise<Outcome> {
    const { manager } = this.#deps;
    const { updates, refresh, downloadOnly } = this.#options;
    if (refresh) await this.#commands.refresh(manager.refresh);
    const before = await manager.installed(this.#query);
    if (updates.kind === 'packages')
      this.absent = updates.packages.filter((name) => !before.has(name));
    const { pending, unapplied, needsNames, installsKernel } = await this.#plan(before);
    this.unapplied = unapplied;
    if (pending.size === 0) {
      await this.#requireConfigured();
      const message = unapplied.length === 0 ? 'Nothing to update.' : 'No update can be installed.';
      return { outcome: 'current', message, packages: [] };
    }
    const names = [...pending.keys()];
    const isEverything = updates.kind === 'all' && !needsNames;
    const command = manager.upgrade(isEverything ? undefined : names, downloadOnly);
    const removed = installsKernel ? await this.#makeRoomForKernel() : [];
    if (downloadOnly) {
      await this.#commands.run(command, true);
      const packages = [...pending].map(([name, to]) => change(name, before.get(name) ?? '', to));
      const message = `Downloaded ${formatPlural(names.length, 'update')}.`;
      return { outcome: 'downloaded', message, packages };
    }
    const installed = await this.#install(command, names, before);
    if (installed.outcome === 'failed' || removed.length === 0) return installed;
    return { ...installed, message: `${installed.message} ${note('Removed unused', removed)}` };
  }

  async #install(
    command: readonly string[],
    names: readonly string[],
    before: ReadonlyMap<string, string>,
  ): Promise<Outcome> {
    const end = await this.#commands.attempt(command, true);
    const after = await this.#deps.manager.installed(this.#query);
    const packages = [...after]
      .filter(([name, version]) => before.get(name) !== version)
      .map(([name, to]) => change(name, before.get(name) ?? '', to));
    const isUnchanged = (name: string) => before.has(name) && before.get(name) === after.get(name);
    const unchanged = names.filter(isUnchanged);
    const reason = end.isOk ? 'Skipped by the package manager.' : 'The installation failed.';
    this.unapplied = [
      ...this.unapplied.filter(({ name }) => !unchanged.includes(name)),
      ...unchanged.map((name) => ({ name, reason })),
    ];
    const error = end.isOk ? unchangedText(unchanged) : failureText(end.output);
    if (error !== undefined) return { outcome: 'failed', message: error, packages };
    const message = `Updated ${formatPlural(packages.length, 'package')}.`;
    return { outcome: 'updated', message, packages };
  }

  async #plan(installed: ReadonlyMap<string, string>): Promise<UpdatePlan> {
    const { updates } = this.#options;
    const security = updates.kind === 'security' ? await this.#deps.securityUpdates() : undefined;
    const selected = new Set(updates.kind === 'packages' ? updates.packages : security?.names);
    const plan = await this.#deps.manager.plan({
      installed,
      query: this.#query,
      attempt: (...words) => this.#commands.attempt(words, false),
      isSelected: (name) => updates.kind === 'all' || selected.has(withoutArchitecture(name)),
    });
    if (security === undefined) return plan;
    this.unmarkedOrigins = security.unmarkedOrigins;
    const known = [...plan.pending.keys(), ...plan.unapplied.map(({ name }) => name)];
    const explained = new Set(known.map(withoutArchitecture));
    const unapplied = [
      ...security.unclassified.map((name) => ({ name, reason: NO_ADVISORIES })),
      ...plan.unapplied,
      ...[...selected].flatMap((name) =>
        explained.has(name) ? [] : { name, reason: NOT_SELECTED },
      ),
    ];
    return { ...plan, unapplied };
  }

  /** A download only checks, because the run can still be cancelled. @returns the removed packages */
  async #makeRoomForKernel(): Promise<readonly string[]> {
    const { kernels } = this.#deps.manager;
    const { names, command } = await kernels.unused(this.#query);
    requireBootSpace(names, kernels.fix);
    if (this.#options.downloadOnly || names.length === 0) return [];
    await this.#commands.run(command, true);
    return names;
  }

  /** A package whose script failed has no pending update, but is not installed either. */
  async #requireConfigured(): Promise<void> {
    const broken = await this.#deps.manager.broken(this.#query);
    if (broken.length === 0) return;
    const fix = 'Run "dpkg --configure -a" on the host';
    throw new AppError('CONFLICT', `The installation of ${listed(broken)} is incomplete. ${fix}.`);
  }
}

/** apt appends a foreign architecture to the name. */
function withoutArchitecture(name: string): string {
  return name.replace(/:.*/, '');
}

function change(name: string, from: string, to: string): PackageChange {
  return { name: clipped(name, 200), from: clipped(from, 200), to: clipped(to, 200) };
}

function unchangedText(names: readonly string[]): string | undefined {
  if (names.length === 0) return undefined;
  return `The package manager reported success, but the version of ${listed(names)} did not change.`;
}

function note(heading: string, names: readonly string[]): string {
  return names.length === 0 ? '' : `${heading} ${listed(names)}.`;
}

function listed(names: readonly string[]): string {
  const more = names.length > 10 ? ` and ${names.length - 10} more` : '';
  return `${names.slice(0, 10).join(', ')}${more}`;
}

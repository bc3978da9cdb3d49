import { AppError } from '@/common/base/errors';
import { formatPlural } from '@/common/base/format';
import { clipped } from '@/common/base/text';
import {
  PATCH_LIMITS,
  type PackageChange,
  type UpdateResult,
  type UpdateSelection,
} from '@/common/fleet/patch';
import { failureText, isLocked } from './update-failure';
import type { Query, UpdateManager } from './update-managers';

export interface ProgramEnd {
  readonly isOk: boolean;
  readonly output: string;
}

export interface ApplyDeps {
  readonly manager: UpdateManager;
  /** Runs a program to its end, however long it takes. @param isShown whether users see its output */
  run(words: readonly string[], isShown: boolean): Promise<ProgramEnd>;
  sleep(ms: number): Promise<void>;
  /** @throws {AppError} if they cannot be identified */
  securityUpdates(): Promise<readonly string[]>;
  rebootReasons(): Promise<readonly string[]>;
}

export interface ApplyOptions {
  readonly updates: UpdateSelection;
  readonly refresh: boolean;
  readonly downloadOnly: boolean;
  readonly lockWaitMs: number;
}

const LOCK_RETRY_MS = 10_000;

/** Updates this host's packages. Expected failures are a result, with what did change. */
export async function applyUpdates(options: ApplyOptions, deps: ApplyDeps): Promise<UpdateResult> {
  const update = new Update(options, deps);
  let result: Omit<UpdateResult, 'rebootReasons'>;
  try {
    result = await update.apply();
  } catch (error) {
    if (!AppError.is(error)) throw error;
    result = { outcome: 'failed', message: error.message, packages: [] };
  }
  const installed = result.outcome === 'downloaded' ? [] : result.packages;
  const rebootReasons = [
    ...(await deps.rebootReasons()),
    ...installed
      .filter(({ name }) => deps.manager.needsReboot?.test(name))
      .map(({ name }) => `${name} was updated`),
  ];
  return {
    outcome: result.outcome,
    message: clipped(result.message, PATCH_LIMITS.messageLength),
    packages: result.packages.slice(0, PATCH_LIMITS.listed),
    ...(update.absent.length > 0 && { absent: update.absent }),
    rebootReasons: rebootReasons.slice(0, 20).map((reason) => clipped(reason, 200)),
  };
}

class Update {
  /** Named packages that are not installed. */
  absent: string[] = [];
  readonly #options: ApplyOptions;
  readonly #deps: ApplyDeps;
  readonly #query: Query = (...words) => this.#run(words, false);

  constructor(options: ApplyOptions, deps: ApplyDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  async apply(): Promise<Omit<UpdateResult, 'rebootReasons'>> {
    const { manager } = this.#deps;
    const { updates, refresh, downloadOnly } = this.#options;
    if (refresh) await this.#run(manager.refresh, true);
    const before = await manager.installed(this.#query);
    const isSelected = await this.#selector();
    const pending = [...(await manager.pending(this.#query))].filter(([name]) => isSelected(name));
    const notes = await this.#notes(before, isSelected);
    if (pending.length === 0) {
      await this.#requireConfigured();
      return { outcome: 'current', message: `Nothing to update.${notes}`, packages: [] };
    }
    const names = pending.map(([name]) => name);
    const command = manager.upgrade(updates.kind === 'all' ? undefined : names, downloadOnly);
    if (downloadOnly) {
      await this.#run(command, true);
      const packages = pending.map(([name, to]) => change(name, before.get(name) ?? '', to));
      const message = `Downloaded ${formatPlural(names.length, 'update')}.${notes}`;
      return { outcome: 'downloaded', message, packages };
    }
    const end = await this.#runUnlocked(command, true);
    const after = await manager.installed(this.#query);
    const packages = [...after]
      .filter(([name, version]) => before.get(name) !== version)
      .map(([name, to]) => change(name, before.get(name) ?? '', to));
    const unchanged = names.filter(
      (name) => before.has(name) && before.get(name) === after.get(name),
    );
    const error = end.isOk ? unchangedText(unchanged) : failureText(end.output);
    if (error !== undefined) return { outcome: 'failed', message: error, packages };
    const message = `Updated ${formatPlural(packages.length, 'package')}.${notes}`;
    return { outcome: 'updated', message, packages };
  }

  /** A package whose script failed has no pending update, but is not installed either. */
  async #requireConfigured(): Promise<void> {
    const broken = await this.#deps.manager.broken(this.#query);
    if (broken.length === 0) return;
    const fix = 'Run "dpkg --configure -a" on the host';
    throw new AppError('CONFLICT', `The installation of ${listed(broken)} is incomplete. ${fix}.`);
  }

  async #selector(): Promise<(name: string) => boolean> {
    const { updates } = this.#options;
    if (updates.kind === 'all') return () => true;
    const names = new Set(
      updates.kind === 'packages' ? updates.packages : await this.#deps.securityUpdates(),
    );
    // apt appends a foreign architecture to the name.
    return (name) => names.has(name.replace(/:.*/, ''));
  }

  async #notes(installed: ReadonlyMap<string, string>, isSelected: (name: string) => boolean) {
    const { updates } = this.#options;
    const held = (await this.#deps.manager.held(this.#query)).filter(isSelected);
    const absent =
      updates.kind === 'packages' ? updates.packages.filter((name) => !installed.has(name)) : [];
    this.absent = absent;
    return [
      held.length === 0 ? '' : ` Held: ${listed(held)}.`,
      absent.length === 0 ? '' : ` Not installed: ${listed(absent)}.`,
    ].join('');
  }

  async #run(words: readonly string[], isShown: boolean): Promise<string> {
    const { isOk, output } = await this.#runUnlocked(words, isShown);
    if (isOk) return output;
    throw new AppError('CONFLICT', failureText(output));
  }

  async #runUnlocked(words: readonly string[], isShown: boolean): Promise<ProgramEnd> {
    for (let waitedMs = 0; ; waitedMs += LOCK_RETRY_MS) {
      const end = await this.#deps.run(words, isShown);
      if (end.isOk || !isLocked(end.output) || waitedMs >= this.#options.lockWaitMs) return end;
      await this.#deps.sleep(Math.min(LOCK_RETRY_MS, this.#options.lockWaitMs - waitedMs));
    }
  }
}

function change(name: string, from: string, to: string): PackageChange {
  return { name: clipped(name, 200), from: clipped(from, 200), to: clipped(to, 200) };
}

function unchangedText(names: readonly string[]): string | undefined {
  if (names.length === 0) return undefined;
  return `The package manager reported success, but the version of ${listed(names)} did not change.`;
}

function listed(names: readonly string[]): string {
  const more = names.length > 10 ? ` and ${names.length - 10} more` : '';
  return `${names.slice(0, 10).join(', ')}${more}`;
}

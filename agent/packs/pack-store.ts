import { join } from 'node:path';
import type { PackedCollector } from '@/agent/collectors/packed-collector';
import { atNextTick } from '@/agent/platform/shared-tick';
import type { Cancel, Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { PackLevel } from '@/common/base/pack';
import { createLanguage } from '@/common/expression/function-table';
import type { Language } from '@/common/expression/parser';
import { loadCollectors } from './collector-loader';
import { type LoadedFunction, loadFunctions } from './function-loader';
import { loadHandlers, type PackedHandler } from './handler-loader';
import { LastGoodCache } from './last-good-cache';
import { loadPackTree } from './pack-loader';
import { type PackLocation, REVISION_PACKS } from './pack-locations';
import { packDirectories } from './pack-source';
import type { PackFileValidators, PackTree } from './pack-tree';
import { ParseCache } from './parse-cache';

/** @param language includes the functions that packs define */
export type MakeValidators = (language: Language) => PackFileValidators & {
  /** Lists generators whose template is missing or invalid. */
  readonly templates?: (tree: Pick<PackTree, 'packs'>) => string[];
};

export interface PackStoreDeps {
  readonly clock: Clock;
  readonly log: Log;
  /** Lowest precedence first. */
  readonly places: readonly PackLocation[];
  readonly validators: MakeValidators;
  /** The core packs are part of the installation, so they rarely change and are scanned less often. */
  readonly isCoreBundled?: boolean;
}

/** The active packs. */
export interface Packs {
  readonly tree: PackTree;
  readonly collectors: readonly PackedCollector[];
  readonly functions: readonly LoadedFunction[];
  readonly handlers: readonly PackedHandler[];
}

/** All packs with an unapplied change. */
export interface Draft {
  readonly tree: PackTree;
  /** Why an agent would reject it. */
  readonly faults: readonly string[];
}

/** The polling interval for file changes. */
const LOOK_EVERY_MS = 5_000;
/** Scanning the hundreds of bundled files costs more than a round of all collectors. */
const BUNDLED_SCAN_INTERVAL_MS = 300_000;

/** Holds the active packs and watches for changes. */
export class PackStore {
  readonly #deps: PackStoreDeps;
  readonly #memory = new LastGoodCache();
  readonly #reportedErrors = new Set<string>();
  #cache = new ParseCache();
  #packs: Packs | undefined;
  /** Per location, as of the last load. */
  #fingerprints: readonly string[] = [];
  #coreScanDueMs = 0;
  #loading: Promise<Packs> | undefined;
  #listener: (packs: Packs) => void = () => undefined;
  #cancel: Cancel | undefined;
  #stopped = false;

  constructor(deps: PackStoreDeps) {
    this.#deps = deps;
  }

  /** @throws {AppError} INVALID when the directory of core packs cannot be read */
  open(): Promise<Packs> {
    return this.#load();
  }

  /**
   * Starts watching for changes.
   * @param listener receives the new active packs
   */
  watch(listener: (packs: Packs) => void): void {
    this.#listener = listener;
    this.#lookLater();
  }

  /** Reloads all packs now. Unreadable files keep their previous version. */
  async reload(): Promise<void> {
    try {
      this.#listener(await this.#load());
    } catch (error) {
      this.#deps.log.error('failed to read packs, keeping the previous ones', {
        reason: messageOf(error),
      });
    }
  }

  /**
   * Modifies the directories while no load is running, then reloads them.
   * @throws any error from `make`; the previous packs then stay active
   */
  async change(make: () => void): Promise<void> {
    const packs = await this.#load(make);
    this.#listener(packs);
  }

  /**
   * Validates the packs that a server deploys to a level. Errors are in file order.
   * @param revision the directory of an inactive revision
   */
  validateRevision(level: PackLevel, revision: string): readonly string[] {
    return this.draft(level, revision).faults;
  }

  /** Validates a location's files as if it had the highest precedence in its level. */
  validateLocation(added: PackLocation): readonly string[] {
    const { places: present, validators } = this.#deps;
    const at = present.findLastIndex(({ level }) => level === added.level) + 1;
    const places = present.toSpliced(at, 0, added);
    const language = createLanguage((this.#packs?.functions ?? []).map((each) => each.function));
    return loadPackTree({
      places,
      memory: new LastGoodCache(),
      cache: new ParseCache(this.#cache),
      validators: validators(language),
    })
      .faults.filter(({ path }) => path.startsWith(added.path))
      .map(({ message }) => message.replaceAll(`${added.path}/`, ''));
  }

  /** All packs as they would be with that revision. */
  draft(level: PackLevel, revision: string): Draft {
    const { validators: makeValidators } = this.#deps;
    const path = join(revision, REVISION_PACKS);
    const places = this.#deps.places.map((place) =>
      place.level === level && place.isPushed ? { ...place, path } : place,
    );
    const functions = this.#packs?.functions ?? [];
    const language = createLanguage(functions.map((each) => each.function));
    const { templates = () => [], ...validators } = makeValidators(language);
    const tree = loadPackTree({
      places,
      memory: new LastGoodCache(),
      cache: new ParseCache(this.#cache),
      validators,
    });
    const present = new Set(templates(this.#packs?.tree ?? { packs: [] }));
    const faults = [
      ...tree.faults.filter((fault) => fault.path.startsWith(path)).map(({ message }) => message),
      // Existing errors are not attributed to the new revision.
      ...templates(tree).filter((message) => !present.has(message)),
    ];
    return { tree, faults: faults.map((message) => message.replaceAll(`${path}/`, '')) };
  }

  stop(): void {
    this.#stopped = true;
    this.#cancel?.();
    this.#listener = () => undefined;
  }

  /** Loads are serialised. A caller always gets a load that started after its call. */
  async #load(first: () => void = () => undefined): Promise<Packs> {
    while (this.#loading !== undefined) await this.#loading.catch(() => undefined);
    first();
    this.#loading = this.#loadOnce();
    try {
      return await this.#loading;
    } finally {
      this.#loading = undefined;
    }
  }

  async #loadOnce(): Promise<Packs> {
    const { places, validators } = this.#deps;
    this.#fingerprints = places.map(fingerprintOf);
    const { functions, faults } = await loadFunctions(places, this.#packs?.functions);
    const language = createLanguage(functions.map((each) => each.function));
    const before = this.#packs?.functions ?? [];
    const isSameLanguage =
      functions.length === before.length && functions.every((each, at) => each === before[at]);
    const cache = new ParseCache(isSameLanguage ? this.#cache : undefined);
    const read = loadPackTree({
      places,
      memory: this.#memory,
      cache,
      validators: validators(language),
    });
    const tree = { ...read, faults: [...faults, ...read.faults] };
    const collectors = await loadCollectors(tree, this.#packs?.collectors);
    const handlers = await loadHandlers(tree, this.#packs?.handlers);
    this.#packs = { tree, collectors, functions, handlers };
    this.#cache = cache.settled();
    this.#logErrors(this.#packs);
    return this.#packs;
  }

  /** Logs each error once, and again only if it recurs after being fixed. */
  #logErrors({ tree, collectors, handlers }: Packs): void {
    const faults = [
      ...tree.faults.map(({ message }) => message),
      ...handlers.map(({ fault }) => fault).filter((fault) => fault !== ''),
      ...collectors.flatMap((each) =>
        each.kind === 'ready' && each.fault !== undefined ? [each.fault] : [],
      ),
    ];
    for (const fault of faults) {
      if (!this.#reportedErrors.has(fault)) this.#deps.log.warn('invalid pack', { reason: fault });
    }
    const warnings = tree.warnings.map(({ message }) => message);
    for (const reason of warnings) {
      if (!this.#reportedErrors.has(reason)) this.#deps.log.warn('pack warning', { reason });
    }
    this.#reportedErrors.clear();
    for (const fault of [...faults, ...warnings]) this.#reportedErrors.add(fault);
  }

  #lookLater(): void {
    if (this.#stopped) return;
    this.#cancel = atNextTick(this.#deps.clock, LOOK_EVERY_MS, () => void this.#look());
  }

  async #look(): Promise<void> {
    if (this.#hasChanged()) {
      this.#deps.log.info('packs have changed', {});
      await this.reload();
    }
    this.#lookLater();
  }

  #hasChanged(): boolean {
    const { clock, places, isCoreBundled } = this.#deps;
    const isCoreDue = !isCoreBundled || clock.nowMs() >= this.#coreScanDueMs;
    if (isCoreDue) this.#coreScanDueMs = clock.nowMs() + BUNDLED_SCAN_INTERVAL_MS;
    return places.some(
      (place, index) =>
        (isCoreDue || place.level !== 'core') && fingerprintOf(place) !== this.#fingerprints[index],
    );
  }
}

/** Differs when any file does. */
function fingerprintOf({ path }: PackLocation): string {
  return filesAt(path).join('\n');
}

function filesAt(path: string): string[] {
  try {
    return packDirectories(path, false).flatMap(({ path: pack, files }) => [
      pack,
      ...files.map((file) => `${file.path} ${file.fingerprint}`),
    ]);
  } catch (error) {
    return [messageOf(error)];
  }
}

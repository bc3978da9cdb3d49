import { join } from 'node:path';
import { z } from 'zod';
import { StoredState } from '@/agent/platform/stored-state';
import { AppError } from '@/common/base/errors';
import type { Log } from '@/common/base/log';

const failure = z.object({
  /** The desired state that failed. Another one is tried at once. */
  version: z.string(),
  reason: z.string(),
  count: z.number(),
  atMs: z.number(),
  delayMs: z.number(),
  /** The keys of the steps that failed with it, and are retried with it. */
  partners: z.array(z.string()),
  isRestored: z.boolean(),
  /** Its commands failed with the previous files too, so the next attempt only repeats them. */
  needsRecovery: z.boolean(),
  /** It stopped a service that works without it. */
  isDisruptive: z.boolean(),
});
export type Failure = z.output<typeof failure>;

const watchedService = z.object({
  name: z.string(),
  restarts: z.number().optional(),
  /** When it last started or reloaded. */
  sinceMs: z.number(),
  problem: z.enum(['failed', 'looping']).optional(),
});
export type WatchedService = z.output<typeof watchedService>;

const storedStep = z.object({
  /** The definition with which it was last compliant, unless another was loaded since. */
  settled: z.string().optional(),
  /** The desired state with which it was last compliant. */
  compliedWith: z.string().optional(),
  /** When drift from an unchanged desired state was last remediated. */
  repairedMs: z.number().optional(),
  /** When it last ran the preparation of its inspection. */
  preparedMs: z.number().optional(),
  failure: failure.optional(),
  /** The IDs of its file changes, from the start of a shared change until its commands succeed. */
  open: z.array(z.string()).optional(),
  /**
   * The commands that may have read the files of its open change. It is absent once they have
   * succeeded, and while the files are kept for a stopped service.
   */
  attempted: z.string().array().readonly().array().readonly().optional(),
  /** The IDs of its file changes after an incomplete restore, until it complies. */
  unrestored: z.array(z.string()).optional(),
  /** The services of its last commands, until they have stayed up. */
  watched: z.array(watchedService).optional(),
});
type StoredStep = z.output<typeof storedStep>;

const state = z.object({
  version: z.literal(1),
  steps: z.record(z.string(), storedStep),
  /** When a changed definition of each pack last changed the host. */
  deployedMs: z.record(z.string(), z.number()),
  /** Files that hold or held a secret. Their diffs are never shown. */
  secretFiles: z.array(z.string()),
  /** The path of each open change, to name the file if its journal entry is lost. */
  paths: z.record(z.string(), z.string()).optional(),
});

/** What passes remember about enforced rules, across restarts. */
export class StoredSteps {
  /** The steps that version 0.4.0 left open. It stored neither `paths` nor `attempted`. */
  readonly earlierOpenKeys: readonly string[];
  readonly #stored: StoredState<z.output<typeof state>>;
  readonly #steps: Map<string, StoredStep>;
  readonly #deployedMs: Map<string, number>;
  readonly #secretFiles: Set<string>;
  readonly #paths: Map<string, string>;
  readonly #path: string;
  #isSaved = true;

  constructor({ log, directory }: { readonly log: Log; readonly directory: string }) {
    this.#path = join(directory, 'steps.json');
    this.#stored = new StoredState({ log, path: this.#path, form: state });
    const stored = this.#stored.read();
    this.#steps = new Map(Object.entries(stored?.steps ?? {}));
    this.#paths = new Map(Object.entries(stored?.paths ?? {}));
    const openKeys = [...this.#steps].flatMap(([key, { open }]) => (open ? [key] : []));
    this.earlierOpenKeys = stored?.paths === undefined ? openKeys : [];
    this.#secretFiles = new Set(stored?.secretFiles);
    this.#deployedMs = new Map(Object.entries(stored?.deployedMs ?? {}));
  }

  of(key: string): StoredStep {
    return this.#steps.get(key) ?? {};
  }

  update(key: string, fields: StoredStep): void {
    const updated = { ...this.of(key), ...fields };
    if (JSON.stringify(updated) === JSON.stringify(this.of(key))) return;
    this.#steps.set(key, updated);
    this.#isSaved = false;
  }

  /**
   * Adds a file change to a step's open change, before the file is written.
   * @throws {AppError} INVALID if the next agent would not know of it
   */
  addOpen(key: string, id: string, path: string): void {
    this.#paths.set(id, path);
    this.update(key, { open: [...(this.of(key).open ?? []), id] });
    if (this.save()) return;
    const message = `${path} was not changed: failed to save ${this.#path}; check the free space and permissions there`;
    throw new AppError('INVALID', message);
  }

  /** The file changes that a restore may still need. */
  openIds(): ReadonlySet<string> {
    const steps = [...this.#steps.values()];
    return new Set(steps.flatMap(({ open = [], unrestored = [] }) => [...open, ...unrestored]));
  }

  /** The steps whose open change must be restored if their rule no longer completes it. */
  unverifiedKeys(): string[] {
    return [...this.#steps].flatMap(([key, { open, attempted }]) =>
      open && attempted ? [key] : [],
    );
  }

  close(key: string): void {
    this.update(key, { open: undefined, attempted: undefined });
  }

  pathOf(id: string): string | undefined {
    return this.#paths.get(id);
  }

  /** Removes a file change that needs no restore from its open change. */
  release(id: string): void {
    for (const [key, { open }] of this.#steps)
      if (open?.includes(id)) this.update(key, { open: open.filter((other) => other !== id) });
    this.save();
  }

  /** Forgets removed rules, so that they count as changed if they return. */
  keepOnly(isKept: (key: string) => boolean): void {
    for (const key of this.#steps.keys())
      if (!isKept(key) && this.#steps.delete(key)) this.#isSaved = false;
  }

  /** Lets every failed rule try again at once. */
  endBackoff(): void {
    for (const [key, { failure }] of this.#steps)
      if (failure) this.update(key, { failure: { ...failure, delayMs: 0, needsRecovery: false } });
  }

  deployedMs(pack: string): number | undefined {
    return this.#deployedMs.get(pack);
  }

  markDeployed(pack: string, wallMs: number): void {
    this.#deployedMs.set(pack, wallMs);
    this.#isSaved = false;
  }

  secretFiles(): ReadonlySet<string> {
    return this.#secretFiles;
  }

  hasSecret(path: string): boolean {
    return this.#secretFiles.has(path);
  }

  markSecret(path: string): void {
    if (this.hasSecret(path)) return;
    this.#secretFiles.add(path);
    this.#isSaved = false;
    this.save();
  }

  /** @returns false if writing failed */
  save(): boolean {
    if (this.#isSaved) return true;
    this.#isSaved = true;
    const open = this.openIds();
    for (const id of this.#paths.keys()) if (!open.has(id)) this.#paths.delete(id);
    return this.#stored.write({
      version: 1,
      paths: Object.fromEntries(this.#paths),
      secretFiles: [...this.#secretFiles],
      steps: Object.fromEntries(this.#steps),
      deployedMs: Object.fromEntries(this.#deployedMs),
    });
  }
}

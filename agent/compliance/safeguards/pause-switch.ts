import { AsyncLocalStorage } from 'node:async_hooks';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { isContainerAgent } from '@/agent/platform/container';
import { unlinkIfThere, writeFileAtomic } from '@/common/node/atomic-file';

export interface PauseSwitchDeps {
  /** Persists a pause across restarts. */
  readonly path: string;
  /** While this file exists, nothing is changed, regardless of other settings. */
  readonly forcePath: string;
  /** Why the fleet is paused. Fleet and local pauses are independent. */
  readonly fleet: () => string | undefined;
}

/** Stops all changes immediately. It is checked before each change, not once per run. */
export class PauseSwitch {
  readonly #deps: PauseSwitchDeps;
  readonly #exemption = new AsyncLocalStorage<{ isOpen: boolean }>();

  constructor(deps: PauseSwitchDeps) {
    this.#deps = deps;
  }

  /** Why changes are paused; `undefined` if they are allowed. */
  reason(): string | undefined {
    const { path, forcePath, fleet } = this.#deps;
    if (isContainerAgent) return 'remediation is unavailable because the agent runs in a container';
    if (existsSync(forcePath)) return `changes are disabled while ${forcePath} exists`;
    if (!existsSync(path)) return this.#exemption.getStore()?.isOpen ? undefined : fleet();
    try {
      return `changes are paused: ${readFileSync(path, 'utf8').trim()}`;
    } catch {
      return 'changes are paused';
    }
  }

  /** Whether the caller is passing a fleet pause through `despiteFleetPause`. */
  isExempt(): boolean {
    return this.#exemption.getStore()?.isOpen === true && this.#deps.fleet() !== undefined;
  }

  /** Lets only the changes of `work` pass the fleet pause. A pause on this host still applies. */
  async despiteFleetPause<Result>(work: () => Promise<Result>): Promise<Result> {
    const exemption = { isOpen: true };
    try {
      return await this.#exemption.run(exemption, work);
    } finally {
      // Timers that the work started inherit its context.
      exemption.isOpen = false;
    }
  }

  /** @param why the reason, including who requested it */
  pause(why: string): void {
    mkdirSync(dirname(this.#deps.path), { recursive: true, mode: 0o700 });
    writeFileAtomic(this.#deps.path, `${why}\n`);
  }

  resume(): void {
    unlinkIfThere(this.#deps.path);
  }
}

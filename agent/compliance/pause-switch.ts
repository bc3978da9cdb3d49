import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { unlinkIfThere, writeFileAtomic } from '@/common/node/atomic-file';

export interface PauseSwitchDeps {
  /** Where a pause is kept over restarts. */
  readonly path: string;
  /** While this file exists, nothing is changed, regardless of other settings. */
  readonly forcePath: string;
  /** Why the whole fleet is paused. Neither that nor a pause of this machine lifts the other. */
  readonly fleet: () => string | undefined;
}

/** Stops all changes at once. It is asked before each of them, not once a run. */
export class PauseSwitch {
  readonly #deps: PauseSwitchDeps;

  constructor(deps: PauseSwitchDeps) {
    this.#deps = deps;
  }

  /** Why nothing is changed, as a sentence; `undefined` while changes may be made. */
  reason(): string | undefined {
    const { path, forcePath, fleet } = this.#deps;
    if (existsSync(forcePath)) return `changes are disabled while ${forcePath} exists`;
    if (!existsSync(path)) return fleet();
    try {
      return `changes are paused: ${readFileSync(path, 'utf8').trim()}`;
    } catch {
      return 'changes are paused';
    }
  }

  /** @param why with who says so */
  pause(why: string): void {
    mkdirSync(dirname(this.#deps.path), { recursive: true, mode: 0o700 });
    writeFileAtomic(this.#deps.path, `${why}\n`);
  }

  resume(): void {
    unlinkIfThere(this.#deps.path);
  }
}

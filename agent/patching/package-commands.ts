import { rmSync, writeFileSync } from 'node:fs';
import { REFRESH_ERROR_FILE, REFRESH_SUCCESS_FILE } from '@/agent/collectors/service/list-refresh';
import { AppError } from '@/common/base/errors';
import { failureText, isLocked } from './update-failure';
import type { ProgramEnd } from './update-plan';

export interface CommandDeps {
  /** Runs a program to its end, however long it takes. @param isShown whether users see its output */
  run(words: readonly string[], isShown: boolean): Promise<ProgramEnd>;
  sleep(ms: number): Promise<void>;
}

const LOCK_RETRY_MS = 10_000;

/** Runs a package manager's commands, and retries while another one holds the lock. */
export class PackageCommands {
  readonly #deps: CommandDeps;
  readonly #lockWaitMs: number;

  constructor(deps: CommandDeps, lockWaitMs: number) {
    this.#deps = deps;
    this.#lockWaitMs = lockWaitMs;
  }

  async attempt(words: readonly string[], isShown: boolean): Promise<ProgramEnd> {
    for (let waitedMs = 0; ; waitedMs += LOCK_RETRY_MS) {
      const end = await this.#deps.run(words, isShown);
      if (end.isOk || !isLocked(end.output) || waitedMs >= this.#lockWaitMs) return end;
      await this.#deps.sleep(Math.min(LOCK_RETRY_MS, this.#lockWaitMs - waitedMs));
    }
  }

  /** @returns its output @throws {AppError} CONFLICT if it fails */
  async run(words: readonly string[], isShown: boolean): Promise<string> {
    const { isOk, output } = await this.attempt(words, isShown);
    if (isOk) return output;
    throw new AppError('CONFLICT', failureText(output));
  }

  /**
   * Refreshes the package lists, and records the result for the collector.
   * @throws {AppError} CONFLICT if it fails
   */
  async refresh(words: readonly string[]): Promise<void> {
    const { isOk, output } = await this.attempt(words, true);
    if (isOk) {
      writeFileSync(REFRESH_SUCCESS_FILE, '');
      return rmSync(REFRESH_ERROR_FILE, { force: true });
    }
    const text = failureText(output);
    // Every viewer can read the record, and a repository's URL can contain a token.
    const record = text.replace(/(\w+:\/\/)(?:\S*@)?([^\s/]*)\S*/g, '$1$2');
    if (!isLocked(output)) writeFileSync(REFRESH_ERROR_FILE, record);
    throw new AppError('CONFLICT', text);
  }
}

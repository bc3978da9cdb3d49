import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';
import type { Cancel, Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import { projectDirectoryOf } from '@/common/node/project-directory';
import type { DeployedFiles, PackFindings } from '@/common/packs/pack-validation';

const TIMEOUT_MS = 60_000;
/** Starting takes about a second, and a running thread holds all built-in packs in memory. */
const IDLE_MS = 120_000;

/** Runs the agent's pack validation, which the server cannot import, off the event loop. */
export class ValidationThread {
  readonly #clock: Clock;
  readonly #program: string;
  #worker: Worker | undefined;
  #queue: Promise<unknown> = Promise.resolve();
  #cancelIdle: Cancel = () => undefined;

  /** @param agentDirectory a build of the agent */
  constructor(clock: Clock, agentDirectory = builtAgent()) {
    this.#clock = clock;
    this.#program = join(agentDirectory, 'validation-worker.mjs');
  }

  /** @throws {AppError} UNREACHABLE if the thread fails */
  validate(files: DeployedFiles): Promise<PackFindings> {
    const result = this.#queue.then(() => this.#run(files));
    this.#queue = result.catch(() => undefined);
    return result;
  }

  async stop(): Promise<void> {
    await this.#queue;
    await this.#end();
  }

  async #run(files: DeployedFiles): Promise<PackFindings> {
    this.#cancelIdle();
    try {
      const findings = await this.#request(files);
      this.#cancelIdle = this.#clock.after(IDLE_MS, () => void this.#end());
      return findings;
    } catch (error) {
      await this.#end();
      throw new AppError(
        'UNREACHABLE',
        `Failed to validate the packs with ${this.#program}: ${messageOf(error)}. Try again, or push with --skip-validation.`,
      );
    }
  }

  #request(files: DeployedFiles): Promise<PackFindings> {
    this.#worker ??= new Worker(this.#program, { execArgv: [], name: 'pack validation' });
    const worker = this.#worker;
    let cancel: Cancel = () => undefined;
    return new Promise<PackFindings>((resolve, reject) => {
      cancel = this.#clock.after(TIMEOUT_MS, () => reject(new Error('timed out')));
      worker.removeAllListeners('error').on('error', reject).once('message', resolve);
      worker.postMessage(files);
    }).finally(() => cancel());
  }

  async #end(): Promise<void> {
    this.#cancelIdle();
    const worker = this.#worker;
    this.#worker = undefined;
    await worker?.terminate();
  }
}

function builtAgent(): string {
  return join(projectDirectoryOf(dirname(fileURLToPath(import.meta.url))), 'dist/agent');
}

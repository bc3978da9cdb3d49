import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { endProcess } from '../lab/end-process';
import { bareEnvironment, PROJECT } from '../scripts/launched';
import { SHORT_RUN_FLAGS } from '../support/short-run-flags';

const AGENT = join(PROJECT, 'dist/agent/opsbro.mjs');

export interface ServerPlace {
  /** `http://127.0.0.1:7000` */
  readonly url: string;
  /** Fingerprint of its key. */
  readonly serverKey: string;
}

/** The built agent as a killable process with a persistent directory. */
export class AgentProcess {
  readonly directory: string;
  readonly #flags: readonly string[];
  #child: ChildProcess | undefined;

  /** @param flags of `agent start` */
  constructor(directory: string, flags: readonly string[]) {
    this.directory = directory;
    this.#flags = flags;
  }

  /** Creates the key on first use. */
  async publicKey(): Promise<string> {
    return (await this.ask('agent', 'print', 'public-key')).trim();
  }

  start({ url, serverKey }: ServerPlace): void {
    const server = ['--server', url.replace(/^http/, 'ws'), '--server-key', serverKey];
    const words = [AGENT, 'agent', 'start', ...server, ...this.#flags, '--data', this.directory];
    this.#child = spawn(process.execPath, [...SHORT_RUN_FLAGS, ...words], {
      cwd: PROJECT,
      env: bareEnvironment(),
      stdio: ['ignore', 'ignore', 'inherit'],
    });
  }

  /** @returns the output of a CLI command */
  async ask(...words: readonly string[]): Promise<string> {
    const all = [AGENT, ...words, '--data', this.directory];
    const options = { cwd: PROJECT, env: bareEnvironment() };
    return (await promisify(execFile)(process.execPath, all, options)).stdout;
  }

  kill(): Promise<void> {
    return endProcess(this.#child, 'SIGKILL');
  }

  /** Stops gracefully. */
  stop(): Promise<void> {
    return endProcess(this.#child, 'SIGTERM');
  }
}

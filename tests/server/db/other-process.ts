import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface, type Interface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { bundledProgram } from '../../support/bundled-program';
import { SHORT_RUN_FLAGS } from '../../support/short-run-flags';

/** Runs a TypeScript file in another Node process and collects its output lines. */
export class OtherProcess implements AsyncDisposable {
  readonly lines: string[] = [];
  readonly child: ChildProcess;
  readonly #reader: Interface;
  #isOver = false;

  static async start(script: URL, ...values: string[]): Promise<OtherProcess> {
    return new OtherProcess(await bundledProgram(fileURLToPath(script)), values);
  }

  private constructor(path: string, values: string[]) {
    const stdio = ['ignore', 'pipe', 'inherit'] as const;
    this.child = spawn(process.execPath, [...SHORT_RUN_FLAGS, path, ...values], {
      stdio: [...stdio],
    });
    if (this.child.stdout === null) throw new Error('expected a pipe');
    this.#reader = createInterface(this.child.stdout);
    this.#reader.on('line', (line) => this.lines.push(line));
    this.#reader.on('close', () => {
      this.#isOver = true;
    });
  }

  get pid(): number {
    return this.child.pid ?? -1;
  }

  /** Waits for this many lines. Fails if the process exits first. */
  async said(count: number): Promise<void> {
    while (this.lines.length < count) {
      if (this.#isOver) throw new Error(`it ended after ${this.lines.length} of ${count} lines`);
      await new Promise((resolve) => {
        this.#reader.once('line', resolve).once('close', resolve);
      });
    }
  }

  /** Sends SIGKILL. Earlier output is still delivered. */
  async kill(): Promise<void> {
    if (this.child.exitCode !== null || this.child.signalCode !== null) return;
    const closed = once(this.child, 'close');
    this.child.kill('SIGKILL');
    await closed;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
  }
}

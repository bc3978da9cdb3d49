import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { socketPath } from '@/agent/api/local/socket-path';
import { SHORT_RUN_FLAGS } from '../../support/short-run-flags';

const ROOT = join(import.meta.dirname, '../../..');

export interface Ended {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** The built agent in a directory without node_modules, with test packs. */
export class BuiltAgent {
  readonly directory = mkdtempSync(join(tmpdir(), 'opsbro-cli-'));
  readonly data = join(this.directory, 'data');
  readonly program = join(this.directory, 'built', 'opsbro.mjs');
  readonly packs = join(this.directory, 'packs');
  /** Wrapper command, such as `nice`. */
  through: readonly string[] = [];
  /** Options of Node.js itself, such as the V8 flags of the installed service. */
  nodeFlags: readonly string[] = SHORT_RUN_FLAGS;
  readonly #running = new Set<ChildProcess>();

  /** Copies the agent that `npm run build` made. */
  build(): this {
    execFileSync('cp', ['-RT', join(ROOT, 'dist/agent'), join(this.directory, 'built')]);
    return this;
  }

  collector(name: string, body: string): void {
    const folder = this.#folderOf('collectors');
    const value = `{ node: { is: 'metric', kind: 'gauge', unit: 'percent', help: 'A number.' } }`;
    const os = `{ node: { is: 'fact', help: 'A fact.' }, optional: true }`;
    writeFileSync(
      join(folder, `${name}.mjs`),
      `export default { name: '${name}', summary: 'What ${name} does.', intervalMs: 1000, timeoutMs: 2000,
        shape: { node: { is: 'group', inner: { value: ${value}, os: ${os} } } },
        async collect() { ${body} } };`,
    );
  }

  check(name: string, text: string): void {
    this.definition('checks', name, text);
  }

  definition(
    kind: 'checks' | 'compliance' | 'dashboards' | 'detectors' | 'generators' | 'roles',
    name: string,
    text: string,
  ): void {
    writeFileSync(join(this.#folderOf(kind), `${name}.yaml`), text);
  }

  /** A folder of the pack "test", which is created on first use. */
  #folderOf(kind: string): string {
    const pack = join(this.packs, 'test');
    mkdirSync(join(pack, kind), { recursive: true });
    writeFileSync(join(pack, 'pack.yaml'), 'name: test\nversion: 1.0.0\nsummary: For tests.\n');
    return join(pack, kind);
  }

  /** Sends a raw request to the agent's socket. */
  call(method: string, path: string, body = ''): Promise<{ status: number; body: unknown }> {
    return this.callAt(this.data, method, path, body);
  }

  /** As `call`, for the agent of another data directory. */
  callAt(
    data: string,
    method: string,
    path: string,
    body = '',
  ): Promise<{ status: number; body: unknown }> {
    return new Promise((resolve, reject) => {
      const target = { socketPath: socketPath(data), method, path, agent: false as const };
      const outgoing = request(target, (answer) => {
        let text = '';
        answer.on('data', (piece) => {
          text += piece;
        });
        answer.on('end', () => resolve({ status: answer.statusCode ?? 0, body: JSON.parse(text) }));
      });
      outgoing.on('error', reject);
      outgoing.end(body);
    });
  }

  /** Runs a command to completion. */
  run(words: readonly string[], variables: Record<string, string> = {}): Promise<Ended> {
    const child = this.#spawn(words, variables);
    let stdout = '';
    let stderr = '';
    child.stdout?.on('data', (piece) => {
      stdout += piece;
    });
    child.stderr?.on('data', (piece) => {
      stderr += piece;
    });
    return new Promise((resolve) => {
      child.on('close', (code) => resolve({ code, stdout, stderr }));
    });
  }

  /** As `run`, for the agent of this test's data directory. */
  on(...words: string[]): Promise<Ended> {
    return this.run([...words, '--data', this.data]);
  }

  /** Starts the agent; resolves when it answers. */
  start(...words: string[]): Promise<ChildProcess> {
    return this.startAt(this.data, ...words);
  }

  /** As `start`, with another data directory. */
  async startAt(data: string, ...words: string[]): Promise<ChildProcess> {
    const child = this.#spawn(
      ['agent', 'start', '--data', data, '--packs', this.packs, ...words],
      {},
    );
    // Polling with the command alone would use as much CPU as the starting agent.
    for (let attempt = 0; attempt < 3_600 && this.#running.has(child); attempt++) {
      const response = await this.callAt(data, 'GET', '/v1/agent').catch(() => undefined);
      if (response?.status === 200) break;
      await sleep(50);
    }
    for (let attempt = 0; attempt < 100; attempt++) {
      const { code } = await this.run(['agent', 'info', '--data', data]);
      if (code === 0) return child;
    }
    throw new Error('the agent did not start');
  }

  end(): void {
    for (const child of this.#running) child.kill('SIGKILL');
    rmSync(this.directory, { recursive: true, force: true });
  }

  #spawn(words: readonly string[], variables: Record<string, string>): ChildProcess {
    const [program = '', ...all] = [
      ...this.through,
      process.execPath,
      ...this.nodeFlags,
      this.program,
      ...words,
    ];
    const child = spawn(program, all, {
      cwd: this.directory,
      // Inherit only PATH.
      env: { PATH: process.env.PATH ?? '', ...variables } as unknown as NodeJS.ProcessEnv,
    });
    this.#running.add(child);
    child.on('exit', () => this.#running.delete(child));
    return child;
  }
}

export function exitOf(child: ChildProcess): Promise<number | null> {
  if (child.exitCode !== null) return Promise.resolve(child.exitCode);
  return new Promise((resolve) => {
    child.on('exit', (code) => resolve(code));
  });
}

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { linkedPacks } from '@/tests/support/linked-packs';
import { endProcess } from '../lab/end-process';
import { bareEnvironment, PROJECT } from '../scripts/launched';
import { SHORT_RUN_FLAGS } from '../support/short-run-flags';
import { AgentProcess } from './agent-process';

const PATIENCE_MS = 60_000;

type Told = { kind: string; url?: string; serverKey?: string; message?: string };

/** The built server and agent as killable processes with a persistent directory. */
export class FleetOfOne {
  readonly #folder: string;
  #port = 0;
  #serverKey = '';
  #server: ChildProcess | undefined;
  readonly #agent: AgentProcess;

  constructor(folder: string) {
    this.#folder = folder;
    // One collector runs each second.
    this.#agent = new AgentProcess(join(folder, 'agent'), [
      ...['--packs', linkedPacks(['linux', 'system'], 'dist/agent/packs')],
      '--collector',
      'loadaverage.interval=1s',
    ]);
  }

  get databaseDirectory(): string {
    return join(this.#folder, 'server/pg');
  }

  /** Starts the server, after the first time on the same port, and waits until it is ready. */
  async startServer(): Promise<void> {
    const server = spawn(process.execPath, [...SHORT_RUN_FLAGS, 'dist/server/main.mjs'], {
      cwd: PROJECT,
      env: {
        ...bareEnvironment(),
        OPSBRO_PORT: String(this.#port),
        OPSBRO_DATA: this.#folder,
      },
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    });
    this.#server = server;
    const { url = '', serverKey = '' } = await told(server, 'ready');
    this.#serverKey = serverKey;
    this.#port = Number(new URL(url).port);
  }

  /** Creates the agent key and enrols it. */
  async enrol(): Promise<void> {
    const publicKey = await this.#agent.publicKey();
    const server = this.#server;
    if (server === undefined) throw new Error('the server does not run');
    const enrolled = told(server, 'enrolled');
    server.send({ kind: 'enrol', publicKey, hostname: 'box' });
    await enrolled;
  }

  startAgent(): void {
    this.#agent.start({ url: `http://127.0.0.1:${this.#port}`, serverKey: this.#serverKey });
  }

  killServer(): Promise<void> {
    return endProcess(this.#server, 'SIGKILL');
  }

  killAgent(): Promise<void> {
    return this.#agent.kill();
  }

  /** Unacknowledged reports in the outbox; undefined during startup. */
  async waitingReports(): Promise<number | undefined> {
    try {
      const { state, outbox } = JSON.parse(await this.#agent.ask('agent', 'info', '--json')).uplink;
      return state === 'connected' ? outbox.reports : undefined;
    } catch {
      return undefined;
    }
  }

  /** Stops both gracefully, the agent first. */
  async stop(): Promise<void> {
    await this.#agent.stop();
    await endProcess(this.#server, 'SIGTERM');
  }
}

async function told(server: ChildProcess, kind: string): Promise<Told> {
  const signal = AbortSignal.timeout(PATIENCE_MS);
  for (;;) {
    const [message] = (await once(server, 'message', { signal })) as [Told];
    if (message.kind === kind) return message;
    if (message.kind === 'failed') throw new Error(message.message);
  }
}

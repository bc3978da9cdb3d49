import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { createLocalClient, type LocalClient } from '@/agent/api/local/local-client';
import { socketPath } from '@/agent/api/local/socket-path';
import { openIdentity } from '@/agent/cluster/identity';
import { copyPacks } from '../agent/cli/copy-packs';
import { bareEnvironment, PROJECT, until } from '../scripts/launched';
import { endProcess } from './end-process';
import { INHERITED_FLAGS } from './inherited-flags';
import type { LabServer } from './lab-server';

const AGENT = join(PROJECT, 'dist/agent/opsbro.mjs');
const COLLECTOR = 'loadaverage';
const INTERVAL_MS = 1_000;

/**
 * Runs can be late but never early, so the least delayed of this many gives the phase. The error is
 * then that of `until`: 50 ms, or 0.2% of 25 s. Counting runs between two times could be off by a
 * whole run, or 4%.
 */
const RUNS_LOOKED_AT = 5;

/** An observed collector run. */
interface Beat {
  /** Run count, including this one. */
  readonly runs: number;
  readonly atMs: number;
}

/** Measures how well the built agent keeps a one-second collector interval. */
export class SteadyAgent {
  readonly #folder: string;
  readonly #environment: Record<string, string>;
  readonly #local: LocalClient;
  #child: ChildProcess | undefined;
  #first: Beat = { runs: 0, atMs: 0 };

  constructor(folder: string, environment: Record<string, string>) {
    this.#folder = folder;
    this.#environment = environment;
    this.#local = createLocalClient(socketPath(folder));
  }

  async start(server: LabServer): Promise<void> {
    await server.enrol(openIdentity(this.#folder).publicKey, 'steady');
    const steady = ['--collector', `${COLLECTOR}.interval=${INTERVAL_MS / 1_000}s`];
    const key = server.serverKey === '' ? [] : ['--server-key', server.serverKey];
    const packs = copyPacks(`${this.#folder}-packs`, [`linux/collectors/${COLLECTOR}.mjs`]);
    const words = ['agent', 'start', '--server', server.url, '--packs', packs, ...key, ...steady];
    this.#child = spawn(
      process.execPath,
      [...INHERITED_FLAGS, AGENT, ...words, '--data', this.#folder],
      {
        cwd: PROJECT,
        env: { ...bareEnvironment(), ...this.#environment },
        stdio: 'ignore',
      },
    );
    await until('the agent runs its collector', async () => (await this.#runs()) > 2);
    this.#first = await this.#beat();
  }

  /** Excess of actual over scheduled runs since startup, in percent. */
  async cadencePercent(): Promise<number> {
    const last = await this.#beat();
    const expected = (last.atMs - this.#first.atMs) / INTERVAL_MS;
    return ((last.runs - this.#first.runs) / expected - 1) * 100;
  }

  async stop(): Promise<void> {
    await endProcess(this.#child, 'SIGTERM');
  }

  async #beat(): Promise<Beat> {
    const beats: Beat[] = [];
    while (beats.length < RUNS_LOOKED_AT) beats.push(await this.#nextRun());
    const lateMs = ({ runs, atMs }: Beat) => atMs - runs * INTERVAL_MS;
    return beats.reduce((best, beat) => (lateMs(beat) < lateMs(best) ? beat : best));
  }

  async #nextRun(): Promise<Beat> {
    const before = await this.#runs();
    let runs = before;
    await until('the collector runs again', async () => {
      runs = await this.#runs();
      return runs > before;
    });
    return { runs, atMs: performance.now() };
  }

  /** 0 while the agent does not respond. */
  async #runs(): Promise<number> {
    try {
      const all = await this.#local.collectors();
      return all.find(({ collector }) => collector === COLLECTOR)?.runs ?? 0;
    } catch {
      return 0;
    }
  }
}

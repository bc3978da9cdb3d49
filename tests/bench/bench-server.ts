import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { on, once } from 'node:events';
import { mkdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import mallocSettings from '@/server/malloc-settings.json' with { type: 'json' };

export interface BenchServer {
  readonly url: string;
  readonly pid: number;
  /** Server key fingerprint, which agents need. */
  readonly serverKey: string;
  /** A link for the first account. */
  readonly setUpLink: string;
  /** Enrols the agent of a data directory, creating its key if needed. */
  enrol(agentDirectory: string): Promise<void>;
  /** @param publicKey raw Ed25519, 32 bytes */
  admit(publicKey: Uint8Array, hostname: string): Promise<void>;
  admitAll(nodes: readonly NewNode[]): Promise<void>;
  /** Restarts the server to reset its counters. */
  readonly forget: () => Promise<void>;
  /** Starts again after `stop`. */
  start(): Promise<void>;
  stop(): Promise<void>;
}

interface NewNode {
  /** Raw Ed25519, 32 bytes. */
  readonly publicKey: Uint8Array;
  readonly hostname: string;
}

interface BenchServerOptions {
  /** Variables in addition to the port and directory. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Node.js flags. */
  readonly flags?: readonly string[];
  /** A built checkout. Default: the current one. */
  readonly checkout?: string;
}

/** Starts the built server with its own process, port and directory. */
export async function startBenchServer(
  directory: string,
  { environment = {}, flags: moreFlags = [], checkout = '.' }: BenchServerOptions = {},
): Promise<BenchServer> {
  mkdirSync(directory, { recursive: true });
  let port = '0';
  let child = launch();
  let told = await ready(child);
  port = new URL(told.url).port;

  function launch(): ChildProcess {
    const flags = JSON.parse(readFileSync(`${checkout}/server/v8-flags.json`, 'utf8')) as string[];
    const own = { NODE_ENV: 'production' as const, OPSBRO_PORT: port, OPSBRO_DATA: directory };
    return spawn(process.execPath, [...flags, ...moreFlags, 'dist/server/main.mjs'], {
      cwd: checkout,
      env: { ...mallocSettings, ...process.env, ...own, ...environment },
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    });
  }

  async function start(): Promise<void> {
    child = launch();
    told = await ready(child);
  }

  async function stop(): Promise<void> {
    if (child.exitCode !== null || child.signalCode !== null) return;
    const gone = once(child, 'exit');
    child.kill('SIGTERM');
    await gone;
  }

  async function admitAll(nodes: readonly NewNode[]): Promise<void> {
    for (let start = 0; start < nodes.length; start += ADMITTED_AT_ONCE) {
      await admitTogether(child, nodes.slice(start, start + ADMITTED_AT_ONCE));
    }
  }

  return {
    get url() {
      return told.url;
    },
    get pid() {
      return child.pid ?? 0;
    },
    serverKey: told.serverKey,
    setUpLink: told.setUpLink ?? '',
    async enrol(agentDirectory) {
      const words = [
        'dist/agent/opsbro.mjs',
        'agent',
        'print',
        'public-key',
        '--data',
        agentDirectory,
      ];
      const publicKey = execFileSync(process.execPath, words, {
        cwd: checkout,
        encoding: 'utf8',
      }).trim();
      await admitAll([{ publicKey: Buffer.from(publicKey, 'base64'), hostname: 'bench' }]);
    },
    admit: (publicKey, hostname) => admitAll([{ publicKey, hostname }]),
    admitAll,
    async forget() {
      await stop();
      await sleep(200);
      await start();
    },
    start,
    stop,
  };
}

/** With thousands at once, some would time out waiting for a PostgreSQL connection. */
const ADMITTED_AT_ONCE = 100;

/** @throws {Error} with the server's message if a node is rejected */
async function admitTogether(child: ChildProcess, nodes: readonly NewNode[]): Promise<void> {
  const answers = on(child, 'message');
  for (const { publicKey, hostname } of nodes) {
    child.send({ kind: 'enrol', publicKey: Buffer.from(publicKey).toString('base64'), hostname });
  }
  let left = nodes.length;
  for await (const [{ kind, message }] of answers) {
    if (kind !== 'enrolled') throw new Error(`a node was not let in: ${message}`);
    left -= 1;
    if (left === 0) return;
  }
}

interface Ready {
  readonly url: string;
  readonly serverKey: string;
  readonly setUpLink?: string;
}

function ready(child: ChildProcess): Promise<Ready> {
  return new Promise((resolve, reject) => {
    child.on('message', (message: { kind: string; message?: string } & Ready) => {
      if (message.kind === 'ready') resolve(message);
      if (message.kind === 'failed') reject(new Error(message.message));
    });
    child.once('exit', (code) => reject(new Error(`the server ended with code ${code}`)));
  });
}

import { type ChildProcess, execFileSync, fork } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Reported by a listener once a second. */
export interface ListenerCount {
  /** Lines received since startup. */
  readonly taken: number;
}

export interface ListenerKind {
  readonly name: string;
  /** @returns undefined if it is not installed and cannot be downloaded */
  start(directory: string, port: number): ChildProcess | undefined;
}

const PEER = 'statsd@0.9.0';

/** A custom backend that reports the received count from statsd's own counters. */
const BACKEND = `let taken = 0;
exports.init = (started, config, events) => {
  events.on('flush', (at, { counters }) => {
    taken += counters['statsd.metrics_received'] || 0;
    process.send({ taken });
  });
  return true;
};
`;

export const LISTENERS: readonly ListenerKind[] = [
  {
    name: 'OpsBro',
    start(_, port) {
      const program = fileURLToPath(new URL('./listener-program.ts', import.meta.url));
      return fork(program, [String(port)]);
    },
  },
  {
    name: 'etsy statsd',
    start(directory, port) {
      const program = join(directory, 'node_modules/statsd/stats.js');
      if (!existsSync(program)) fetchPeer(directory);
      if (!existsSync(program)) return undefined;
      writeFileSync(join(directory, 'backend.js'), BACKEND);
      const settings = {
        ...{ port, address: '127.0.0.1', mgmt_port: port + 1, mgmt_address: '127.0.0.1' },
        ...{ backends: [join(directory, 'backend.js')], flushInterval: 1_000 },
      };
      writeFileSync(join(directory, 'settings.js'), JSON.stringify(settings));
      return fork(program, [join(directory, 'settings.js')], {
        execArgv: [],
        stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      });
    },
  },
];

function fetchPeer(directory: string): void {
  const words = ['install', '--no-audit', '--no-fund', '--omit=optional', '--prefix', directory];
  try {
    execFileSync('npm', [...words, PEER], { stdio: ['ignore', 'ignore', 'ignore'] });
  } catch {
    console.info(`etsy statsd is left out: npm could not fetch ${PEER}`);
  }
}

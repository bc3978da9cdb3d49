/**
 * Graphite line ingestion compared with carbon and VictoriaMetrics: 1,000 hosts with 100 series
 * each over two connections at full speed, one store at a time in the same run.
 *
 *     npm run bench -- lines [rounds] [hosts]
 */
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startBenchServer } from './bench-server';
import { runSeconds } from './process-meter';
import { STEP_MS } from './series/load';
import { run } from './series/stores';
import { hostOf, nameOf, Walks } from './series/walks';

const rounds = Number(process.argv[2] ?? 20);
const hosts = Number(process.argv[3] ?? 1_000);
const SERIES = 100;
const PORT = 22_003;
const CONNECTIONS = 2;
/**
 * Received data must also be written. Wait until the store is idle for a second, up to this limit,
 * because carbon continues for minutes.
 */
const SETTLE_MS_MAX = 60_000;
const RESTING_SHARE = 0.05;

interface Store {
  readonly name: string;
  readonly program: string;
  start(directory: string): Promise<{ readonly pid: number; stop(): Promise<void> }>;
}

const STORES: readonly Store[] = [
  {
    name: 'OpsBro',
    program: 'dist/server/main.mjs',
    async start(directory) {
      const environment = { OPSBRO_LISTEN_GRAPHITE: `127.0.0.1:${PORT}` };
      const server = await startBenchServer(directory, { environment });
      return { pid: server.pid, stop: server.stop };
    },
  },
  {
    name: 'VictoriaMetrics',
    program: '/usr/bin/victoria-metrics',
    start(directory) {
      const url = 'http://127.0.0.1:28428';
      return run(this.program, directory, `${url}/health`, [
        ...[`-storageDataPath=${directory}/data`, '-httpListenAddr=127.0.0.1:28428'],
        ...[`-graphiteListenAddr=127.0.0.1:${PORT}`, '-retentionPeriod=12'],
      ]);
    },
  },
  {
    name: 'carbon',
    program: '/usr/bin/carbon-cache',
    start(directory) {
      mkdirSync(join(directory, 'conf'), { recursive: true });
      writeFileSync(join(directory, 'conf/carbon.conf'), carbonSettings(directory));
      writeFileSync(
        join(directory, 'conf/storage-schemas.conf'),
        '[all]\npattern = .*\nretentions = 10s:6h\n',
      );
      const settings = `--config=${directory}/conf/carbon.conf`;
      return run(this.program, directory, undefined, [
        settings,
        '--nodaemon',
        '--logfile=-',
        'start',
      ]);
    },
  },
];

function carbonSettings(directory: string): string {
  return `[cache]
STORAGE_DIR = ${directory}/
LOCAL_DATA_DIR = ${directory}/whisper/
CONF_DIR = ${directory}/conf/
LOG_DIR = ${directory}/log/
PID_DIR = ${directory}/run/
USER =
MAX_CACHE_SIZE = inf
MAX_UPDATES_PER_SECOND = inf
MAX_CREATES_PER_MINUTE = inf
LINE_RECEIVER_INTERFACE = 127.0.0.1
LINE_RECEIVER_PORT = ${PORT}
PICKLE_RECEIVER_INTERFACE = 127.0.0.1
PICKLE_RECEIVER_PORT = 22004
CACHE_QUERY_INTERFACE = 127.0.0.1
CACHE_QUERY_PORT = 27002
LOG_UPDATES = False
LOG_CREATES = False
WHISPER_FALLOCATE_CREATE = True
`;
}

/** One buffer per connection and round. Each connection carries half of the hosts. */
function piecesOf(): readonly (readonly Buffer[])[] {
  const walks = new Walks();
  const firstMs = Math.floor(Date.now() / STEP_MS) * STEP_MS - rounds * STEP_MS;
  const half = Math.ceil(hosts / CONNECTIONS);
  return Array.from({ length: CONNECTIONS }, (_, connection) =>
    Array.from({ length: rounds }, (_, round) => {
      const seconds = (firstMs + round * STEP_MS) / 1_000;
      let text = '';
      for (let host = connection * half; host < Math.min(hosts, (connection + 1) * half); host++) {
        for (let metric = 0; metric < SERIES; metric++) {
          const name = nameOf(metric).replace('_', '.');
          text += `${hostOf(host)}.${name} ${walks.next(host, metric)} ${seconds}\n`;
        }
      }
      return Buffer.from(text);
    }),
  );
}

/** Resolves when the store has read everything. */
async function send(pieces: readonly Buffer[]): Promise<void> {
  const socket = connect(PORT, '127.0.0.1');
  await once(socket, 'connect');
  socket.resume();
  for (const piece of pieces) if (!socket.write(piece)) await once(socket, 'drain');
  socket.end();
  await once(socket, 'close');
}

async function measure(store: Store, directory: string) {
  mkdirSync(directory, { recursive: true });
  const running = await store.start(directory);
  try {
    await listening();
    // Creating series costs more than appending, so it is measured separately.
    const [making, flood] = [piecesOf(), piecesOf()];
    const first = await timed(running.pid, () =>
      Promise.all(making.map((pieces) => send(pieces.slice(0, 1)))),
    );
    const later = await timed(running.pid, () => Promise.all(flood.map(send)));
    const lines = hosts * SERIES;
    return {
      'CPU µs a new series': Math.round((first.cpuSeconds / lines) * 1e6),
      'lines/s': Math.round((lines * rounds) / later.seconds),
      'CPU µs a line': Number(((later.cpuSeconds / lines / rounds) * 1e6).toFixed(2)),
    };
  } finally {
    await running.stop();
  }
}

async function timed(pid: number, work: () => Promise<unknown>) {
  const cpuBefore = runSeconds(pid);
  const startedMs = performance.now();
  await work();
  const seconds = (performance.now() - startedMs) / 1_000;
  const endMs = performance.now() + SETTLE_MS_MAX;
  while (performance.now() < endMs) {
    const before = runSeconds(pid);
    await sleep(1_000);
    if (runSeconds(pid) - before < RESTING_SHARE) break;
  }
  return { seconds, cpuSeconds: runSeconds(pid) - cpuBefore };
}

async function listening(): Promise<void> {
  for (;;) {
    const socket = connect(PORT, '127.0.0.1');
    const isOpen = await new Promise((resolve) => {
      socket.once('connect', () => resolve(true)).once('error', () => resolve(false));
    });
    socket.destroy();
    if (isOpen) return;
    await sleep(100);
  }
}

const work = mkdtempSync(join(tmpdir(), 'opsbro-bench-lines-'));
const rows: Record<string, Awaited<ReturnType<typeof measure>>> = {};
try {
  for (const store of STORES) {
    if (existsSync(store.program)) rows[store.name] = await measure(store, join(work, store.name));
    else console.info(`${store.name} is left out: there is no ${store.program}`);
  }
} finally {
  rmSync(work, { recursive: true, force: true });
}
console.info(`${hosts * SERIES * rounds} lines; load ${loadavg()[0]?.toFixed(1)}`);
console.table(rows);
process.exit();

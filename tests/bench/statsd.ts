/**
 * Lossless StatsD packet rate, compared with Etsy's statsd. Each runs in its own process with one
 * metric per packet, and the rate rises until loss exceeds 0.1%.
 *
 *     npm run bench -- statsd [seconds of each pace]
 */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { runSeconds } from './process-meter';
import { LISTENERS, type ListenerCount } from './statsd/listeners';

const PORT = 28_125;
const KINDS = ['counters', 'gauges', 'timers'];
const PACES = [5_000, 10_000, 20_000, 30_000, 40_000, 60_000, 80_000, 100_000, 130_000, 160_000];
const LOST_MAX = 0.001;
const seconds = Number(process.argv[2] ?? 3);
const program = fileURLToPath(new URL('./statsd/sender-program.ts', import.meta.url));

interface Taken {
  /** Highest packet rate without loss. */
  readonly perSecond: number;
  readonly cpuMicroseconds: number;
}

async function main(): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'opsbro-bench-statsd-'));
  const rows: Record<string, Record<string, string>> = {};
  try {
    for (const { name, start } of LISTENERS) {
      for (const kind of KINDS) {
        const listener = start(directory, PORT);
        if (listener === undefined) break;
        const { perSecond, cpuMicroseconds } = await climb(listener, kind);
        const figures = `${Math.round(perSecond / 1_000)} k/s, ${cpuMicroseconds.toFixed(1)} µs each`;
        rows[name] = { ...rows[name], [kind]: figures };
        listener.kill('SIGKILL');
        await once(listener, 'exit');
      }
    }
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
  console.info(`packets with one metric each, without loss; load ${loadavg()[0]?.toFixed(1)}`);
  console.table(rows);
}

async function climb(listener: ChildProcess, kind: string): Promise<Taken> {
  let taken = 0;
  listener.on('message', (count: ListenerCount) => {
    taken = count.taken;
  });
  await once(listener, 'message');
  let best: Taken = { perSecond: 0, cpuMicroseconds: 0 };
  for (const pace of PACES) {
    const [before, cpuBefore] = [taken, runSeconds(listener.pid ?? 0)];
    const sent = await send(kind, pace);
    // After two flushes, all received packets are counted.
    await sleep(2_500);
    const got = taken - before;
    const cpu = runSeconds(listener.pid ?? 0) - cpuBefore;
    if (got < sent.sent * (1 - LOST_MAX)) break;
    best = { perSecond: got / sent.seconds, cpuMicroseconds: (cpu / got) * 1e6 };
  }
  return best;
}

async function send(kind: string, pace: number): Promise<{ sent: number; seconds: number }> {
  const sender = fork(program, [String(PORT), kind, String(pace), String(seconds)]);
  const [sent] = (await once(sender, 'message')) as [{ sent: number; seconds: number }];
  sender.disconnect();
  return sent;
}

await main();
process.exit();

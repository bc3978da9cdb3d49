/**
 * Idle cost of the default agent and server, with node_exporter, Netdata and an idle Node.js process
 * running at the same time. Other built checkouts can be added for comparison.
 *
 *     npm run bench -- idle [warm-up minutes] [measured minutes] [checkout ...]
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { cpuSeconds, memoryBytes } from './process-meter';
import { type Subject, startOpsbro, startPeers } from './subjects';

const MINUTE_MS = 60_000;
const MIB = 1024 * 1024;
/** Memory is read after each part of the run, to show a trend. */
const PARTS = 8;

async function main(): Promise<void> {
  const [warmUp = '5', measured = '10', ...checkouts] = process.argv.slice(2);
  const work = mkdtempSync(join(tmpdir(), 'opsbro-bench-idle-'));
  const subjects: Subject[] = [];
  try {
    subjects.push(...startPeers(join(work, 'peers')));
    for (const [index, checkout] of ['.', ...checkouts].entries()) {
      subjects.push(...(await startOpsbro(checkout, join(work, String(index)))));
    }
    await sleep(Number(warmUp) * MINUTE_MS);
    await measure(subjects, Number(measured));
  } finally {
    for (const subject of subjects) await subject.stop();
    rmSync(work, { recursive: true, force: true });
  }
}

async function measure(subjects: readonly Subject[], minutes: number): Promise<void> {
  const runs = subjects.map((subject) => ({
    ...subject,
    cpuBefore: cpuSeconds(subject.pid),
    rssMb: [rssMbOf(subject)],
  }));
  for (let part = 0; part < PARTS; part++) {
    await sleep((minutes * MINUTE_MS) / PARTS);
    for (const run of runs) run.rssMb.push(rssMbOf(run));
  }
  const rows = runs.map(({ name, pid, cpuBefore, rssMb }) => {
    const row = {
      'CPU s/min': Number(((cpuSeconds(pid) - cpuBefore) / minutes).toFixed(3)),
      'RSS MB, start to end': rssMb.join(' '),
    };
    return [name, row];
  });
  console.table(Object.fromEntries(rows));
  console.info(`load ${loadavg()[1]?.toFixed(1)}`);
}

function rssMbOf({ name, pid }: Subject): number {
  const { rss } = memoryBytes(pid);
  if (rss === 0) throw new Error(`${name} exited during the benchmark.`);
  return Math.round(rss / MIB);
}

await main();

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
  const read = (pid: number) => ({ cpu: cpuSeconds(pid), rss: memoryBytes(pid).rss });
  const runs = subjects.map((subject) => ({ ...subject, before: read(subject.pid) }));
  await sleep(minutes * MINUTE_MS);
  const rows = runs.map(({ name, pid, before }) => {
    const after = read(pid);
    const row = {
      'CPU s/min': Number(((after.cpu - before.cpu) / minutes).toFixed(3)),
      'RSS MB, start': Math.round(before.rss / MIB),
      'RSS MB, end': Math.round(after.rss / MIB),
    };
    return [name, row];
  });
  console.table(Object.fromEntries(rows));
  console.info(`load ${loadavg()[1]?.toFixed(1)}`);
}

await main();

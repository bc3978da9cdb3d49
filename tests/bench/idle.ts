/**
 * Idle cost of the default agent and server, with node_exporter, CFEngine, Netdata, zabbix-agent2 and
 * an idle Node.js process running at the same time. Other built checkouts can be added for comparison.
 *
 *     npm run bench -- idle [warm-up minutes] [measured minutes] [checkout ...] [--node PATH]... [--consul PATH]
 *     npm run bench -- idle [warm-up minutes] [measured minutes] [checkout ...] --services [--connections N]
 *
 * `--node` adds an agent on that Node.js, and `--consul` a Consul client. `--services` needs root,
 * and measures the installed service on a systemd host with nginx, PostgreSQL and Redis.
 * `--connections` adds that many established sockets to each host.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { startCfengine } from './idle-cfengine';
import { startConsul } from './idle-consul';
import { cpuSeconds, memoryBytes, writtenBytes } from './process-meter';
import { isInstalled, type Subject, startOpsbro, startPeers } from './subjects';

const MINUTE_MS = 60_000;
const MIB = 1024 * 1024;
const DAY_MINUTES = 1_440;
/** Memory and writes are read after each part of the run, to show a trend. */
const PARTS = 8;

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({
    options: {
      node: { type: 'string', multiple: true },
      consul: { type: 'string' },
      services: { type: 'boolean' },
      connections: { type: 'string', default: '0' },
    },
    allowPositionals: true,
  });
  // A server's first checkpoint and backup are over after 12 minutes, and it has a cycle of ten.
  const [warmUp = '12', measured = '10', ...others] = positionals;
  const checkouts = ['.', ...others];
  const work = mkdtempSync(join(tmpdir(), 'opsbro-bench-idle-'));
  const subjects: Subject[] = [];
  const cleanUps: (() => unknown)[] = [];
  try {
    if (values.services) {
      const { startOnServiceHosts } = await import('./service-hosts');
      subjects.push(
        ...(await startOnServiceHosts(checkouts, work, cleanUps, Number(values.connections))),
      );
    } else {
      subjects.push(...(await startPeers(join(work, 'peers'))));
      if (isInstalled('cf-execd', 'cfengine3'))
        subjects.push(startCfengine(join(work, 'cfengine')));
      if (values.consul) subjects.push(await startConsul(values.consul, join(work, 'consul')));
      for (const [index, checkout] of checkouts.entries())
        subjects.push(...(await startOpsbro(checkout, join(work, String(index)), values.node)));
    }
    await sleep(Number(warmUp) * MINUTE_MS);
    if (!values.services) evictWriteAheadLogs(work);
    await measure(subjects, Number(measured));
  } finally {
    for (const subject of subjects) await subject.stop();
    for (const cleanUp of cleanUps.toReversed()) await cleanUp();
    rmSync(work, { recursive: true, force: true });
  }
}

/**
 * Linux charges a write with the whole cached folio, although it sends only the changed blocks to the
 * disk. A log file can be cached in folios of 64 kB or more; after eviction they fit the write.
 */
function evictWriteAheadLogs(work: string): void {
  const evict = ['dd', 'if={}', 'iflag=nocache', 'count=0', 'status=none'];
  execFileSync('find', [
    work,
    '-ignore_readdir_race',
    '-path',
    '*/pg_wal/*',
    '-type',
    'f',
    '-exec',
    ...evict,
    ';',
  ]);
}

async function measure(subjects: readonly Subject[], minutes: number): Promise<void> {
  const runs = subjects.map((subject) => ({
    ...subject,
    cpuBefore: cpuSeconds(subject.pid),
    written: [writtenBytes(subject.pid)],
    rssMb: [rssMbOf(subject)],
  }));
  for (let part = 0; part < PARTS; part++) {
    await sleep((minutes * MINUTE_MS) / PARTS);
    for (const run of runs) {
      run.rssMb.push(rssMbOf(run));
      run.written.push(writtenBytes(run.pid));
    }
  }
  const rows = runs.map(({ name, pid, cpuBefore, written, rssMb }) => {
    const partsMb = written.slice(1).map((bytes, at) => (bytes - (written[at] ?? 0)) / MIB);
    const totalMb = partsMb.reduce((sum, mb) => sum + mb, 0);
    const row = {
      'CPU s/min': Number(((cpuSeconds(pid) - cpuBefore) / minutes).toFixed(3)),
      'Written MB/day': Math.round((totalMb / minutes) * DAY_MINUTES),
      // Shows rare work, which the daily figure multiplies.
      'Most MB in a part': Number(Math.max(...partsMb).toFixed(1)),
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

/**
 * The heap of the installed agent on a heavy host: nginx, PostgreSQL, MariaDB, Redis, 200 further
 * services and 2,000 monitors. Every ten minutes the server stops, a tenth of the services fail, and
 * the agent notifies for its zone. Needs root.
 *
 *     npm run bench -- heavy-host [minutes] [--install deb|command] [--units N] [--monitors N]
 *
 * OPSBRO_TEST_PACKAGES names a directory that keeps the built packages, and
 * OPSBRO_GAME_DAY_NETWORK separates concurrent runs.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Fleet } from '../game-day/support/fleet';
import { install, site, startLoop, unit } from '../game-day/support/scripts';
import { sh } from '../hosts/support/host';
import { pack } from '../package/support/pack';
import { heapLimitMb, readHeapLog, traceHeap } from './heap-log';

const MINUTE_MS = 60_000;
const CYCLE_MINUTES = 10;
/** The limit must be this many times the peak. */
const HEADROOM = 4;
/** A heap has levelled off if its live size grows by less than this share in the second half. */
const GROWTH_MAX = 0.05;

const { values, positionals } = parseArgs({
  options: {
    install: { type: 'string', default: 'deb' },
    units: { type: 'string', default: '200' },
    monitors: { type: 'string', default: '2000' },
  },
  allowPositionals: true,
});
const cycles = Math.ceil(Number(positionals[0] ?? 60) / CYCLE_MINUTES);
/** The fleet installs these hosts' agents in these ways. */
const name = values.install === 'command' ? 'h3' : 'h2';
const workers = Array.from({ length: Number(values.units) }, (_, n) => `worker-${n}`);
const failing = workers.slice(0, Math.ceil(workers.length / 10));

const PREPARE = `${install('mariadb-server')}
runuser -u postgres -- createuser --role=pg_monitor root
head -c 22000 /dev/zero | tr '\\0' x >/var/www/html/page; echo ready >>/var/www/html/page
${site('shop', 'listen 8080; root /var/www/html; location = /nginx_status { stub_status; } location / { try_files /page =404; }')}
${startLoop('visitors', 'curl -so /dev/null http://127.0.0.1:8080/')}
${unit('worker.template', '[Service]', 'ExecStart=sleep infinity', '[Install]', 'WantedBy=multi-user.target')}
for name in ${workers.join(' ')}; do cp /etc/systemd/system/worker.template /etc/systemd/system/$name.service; done
systemctl enable --now ${workers.join(' ')}`;

async function importMonitors(fleet: Fleet): Promise<void> {
  const { address } = fleet.host(name);
  const lines = Array.from(
    { length: Number(values.monitors) },
    (_, n) => `http://${address}:8080/${n} contains=ready nodes=${name}`,
  );
  if (lines.length > 0) await fleet.call('monitors.import', { text: lines.join('\n') });
}

/** Three minutes of normal work, four without a server, and three for the recovery. */
async function runCycle(fleet: Fleet): Promise<void> {
  await sleep(3 * MINUTE_MS);
  await fleet.act('h1', 'systemctl stop opsbro-server opsbro-agent');
  await fleet.act(name, `systemctl stop ${failing.join(' ')}`);
  await sleep(4 * MINUTE_MS);
  await fleet.act('h1', 'systemctl start opsbro-server opsbro-agent');
  await sleep(MINUTE_MS);
  await fleet.act(name, `systemctl start ${failing.join(' ')}`);
  await sleep(2 * MINUTE_MS);
}

async function measureCycle(fleet: Fleet, startMs: number) {
  const host = fleet.host(name);
  const { collections, heapCrashes } = await readHeapLog(host, startMs);
  const live = collections.filter(({ isFull }) => isFull).map(({ afterMb }) => afterMb);
  const unitFact = (property: string) =>
    sh(host, `systemctl show --value --property ${property} opsbro-agent`);
  const status = await sh(host, `cat /proc/${await unitFact('MainPID')}/status`);
  return {
    peakMb: collections.reduce((most, { beforeMb }) => Math.max(most, beforeMb), 0),
    liveMinMb: Math.min(...live),
    liveMaxMb: Math.max(...live),
    peakRssMb: Math.round(Number(/VmHWM:\s+(\d+)/.exec(status)?.[1]) / 1_024),
    monitorsUp: (await fleet.call('monitors.page', {})).counts.up,
    sentByAgent: readFileSync(notifications, 'utf8')
      .split('\n')
      .filter((line) => line.includes(`"sender":"${host.address}"`))
      .filter((line) => Date.parse(JSON.parse(line).received) >= startMs).length,
    restarts: Number(await unitFact('NRestarts')),
    heapCrashes,
  };
}

const work = mkdtempSync(join(tmpdir(), 'opsbro-bench-heavy-'));
const notifications = join(work, 'notifications.jsonl');
const packages = resolve(process.env.OPSBRO_TEST_PACKAGES || work);
const fleet = new Fleet({ packages, tarball: await pack(packages) });
try {
  await fleet.start([{ host: name, prepare: PREPARE }], notifications);
  let startMs = Date.now();
  await traceHeap(fleet.host(name));
  await fleet.act(name, 'opsbro agent wait-initialized --timeout 300');
  await importMonitors(fleet);
  const rows = [];
  for (let cycle = 0; cycle < cycles; cycle++) {
    await runCycle(fleet);
    const row = await measureCycle(fleet, startMs);
    startMs = Date.now();
    console.info(`after ${(cycle + 1) * CYCLE_MINUTES} min: ${JSON.stringify(row)}`);
    rows.push(row);
  }
  const limitMb = await heapLimitMb(fleet.host(name));
  const peakMb = Math.max(...rows.map((row) => row.peakMb));
  const [middle, last] = [rows[Math.floor((rows.length - 1) / 2)], rows.at(-1)];
  const growth = last.liveMinMb / middle.liveMinMb - 1;
  console.table(rows);
  console.info(`limit ${limitMb} MB: ${(limitMb / peakMb).toFixed(1)} times the peak`);
  console.info(`live heap in the second half: ${(growth * 100).toFixed(1)} % growth`);
  const hasWorked = last.restarts === 0 && rows.every(({ sentByAgent }) => sentByAgent > 0);
  if (!hasWorked || growth > GROWTH_MAX || limitMb < HEADROOM * peakMb) process.exitCode = 1;
} finally {
  await fleet.stop();
  rmSync(work, { recursive: true, force: true });
}

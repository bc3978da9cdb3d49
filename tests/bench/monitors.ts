// npm run bench -- monitors [count]: HTTP monitors at 60 s from one agent, beside blackbox_exporter.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createConsoleClient } from '@/server/api/console/console-client';
import { launch } from '../e2e/support/launched';
import { freePort } from '../upgrade/support/processes';
import { cpuSeconds, memoryBytes } from './process-meter';

const count = Number(process.argv[2] ?? 2_000);
const MINUTES = 2;
const BODY = `${'<p>text</p>'.repeat(2_000)}ready`;

let isHanging = false;
const lastMs = new Map();
const gapsMs = [];
const site = createServer(({ url }, response) => {
  if (lastMs.has(url)) gapsMs.push(performance.now() - lastMs.get(url));
  lastMs.set(url, performance.now());
  if (!isHanging) setTimeout(() => response.end(BODY), 50);
});
await once(site.listen(0, '127.0.0.1'), 'listening');
const urls = Array.from(
  { length: count },
  (_, n) => `http://127.0.0.1:${site.address().port}/${n}`,
);

await using launched = await launch();
const { api } = createConsoleClient(join(launched.data, 'server'), 'bench');
const pids = { server: launched.processId('dist/server'), agent: launched.processId('dist/agent') };

async function timed(label, work) {
  const startMs = performance.now();
  await work();
  console.log(`${label}: ${((performance.now() - startMs) / 1_000).toFixed(2)} s`);
}

async function allAre(status) {
  while ((await api.monitors.page.query({})).counts[status] < count) await sleep(1_000);
}

async function measure(label, processes, work) {
  const before = Object.values(processes).map(cpuSeconds);
  const startMs = performance.now();
  await work();
  const minutes = (performance.now() - startMs) / 60_000;
  for (const [index, [name, pid]] of Object.entries(processes).entries()) {
    const cpu = (cpuSeconds(pid) - before[index]) / minutes;
    console.log(
      `${label}, ${name}: ${cpu.toFixed(1)} CPU s/min, ${Math.round(memoryBytes(pid).rss / 1e6)} MB`,
    );
  }
}

await sleep(20_000);
await measure('idle', pids, () => sleep(30_000));
await timed('import', () =>
  api.monitors.import.mutate({ text: urls.map((url) => `${url} contains=ready`).join('\n') }),
);
await timed('until all are up', () => allAre('up'));
await measure('probing', pids, () => sleep(MINUTES * 60_000));
console.log(`longest of ${gapsMs.length} intervals: ${(Math.max(...gapsMs) / 1_000).toFixed(1)} s`);
await timed('one page of the list', () => api.monitors.page.query({}));
isHanging = true;
await measure('all time out', pids, () => timed('until all are down', () => allAre('down')));
await timed('until all have an alert', async () => {
  while ((await api.alerts.list.query({ query: 'is down' })).total < count) await sleep(1_000);
});
isHanging = false;
await timed('until all are up again', () => allAre('up'));
await launched.stop();

const configuration = join(launched.data, 'blackbox.yml');
writeFileSync(
  configuration,
  'modules: {http_2xx: {prober: http, http: {fail_if_body_not_matches_regexp: [ready]}}}',
);
const address = `127.0.0.1:${await freePort()}`;
const peer = spawn('prometheus-blackbox-exporter', [
  `--config.file=${configuration}`,
  `--web.listen-address=${address}`,
]);
try {
  await sleep(2_000);
  await measure('probing', { blackbox_exporter: peer.pid }, () =>
    Promise.all(
      urls.map(async (url, index) => {
        await sleep((index * 60_000) / count);
        const metrics = await (await fetch(`http://${address}/probe?target=${url}`)).text();
        if (!metrics.includes('probe_success 1'))
          throw new Error(`blackbox_exporter failed on ${url}`);
      }),
    ),
  );
} finally {
  peer.kill();
  site.close().closeAllConnections();
}

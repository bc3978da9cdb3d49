// unshare --net npm run bench -- devices [count]: SNMP devices at 60 s from one agent, beside snmpbulkwalk.

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { loadavg, networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createLocalClient } from '@/agent/api/local/local-client';
import { socketPath } from '@/agent/api/local/socket-path';
import { createConsoleClient } from '@/server/api/console/console-client';
import { launch } from '../e2e/support/launched';
import { COMMUNITY, startSnmpd } from '../support/snmp-agents';
import { peakBytes, runSeconds } from './process-meter';

const count = Number(process.argv[2] ?? 100);
const PORTS = 48;
/** The columns that the agent reads. */
const COLUMNS = [
  ...[3, 7, 8, 9, 14, 20].map((column) => `1.3.6.1.2.1.2.2.1.${column}`),
  ...[1, 6, 10, 15, 18].map((column) => `1.3.6.1.2.1.31.1.1.1.${column}`),
];

if (Object.keys(networkInterfaces()).length > 0)
  throw new Error('This benchmark creates interfaces. Run it under "unshare --net".');
const links = Array.from({ length: PORTS / 2 }, (_, n) => [
  `link add a${n} type veth peer name b${n}`,
  `link set a${n} up`,
  `link set b${n} up`,
]);
execFileSync('ip', ['-batch', '-'], { input: ['link set lo up', ...links.flat(), ''].join('\n') });

await using device = await startSnmpd([], ['-I', 'ifTable,ifXTable,system_mib,vacm_conf']);
await using launched = await launch();
const { api } = createConsoleClient(join(launched.data, 'server'), 'bench');
const local = createLocalClient(socketPath(join(launched.data, 'agent')));
const pids = { agent: launched.processId('dist/agent'), server: launched.processId('dist/server') };

async function measure(label: string, minutes: number): Promise<void> {
  const before = Object.values(pids).map(runSeconds);
  await sleep(minutes * 60_000);
  for (const [index, [name, pid]] of Object.entries(pids).entries()) {
    const cpu = (runSeconds(pid) - (before[index] ?? 0)) / minutes;
    console.log(
      `${label}, ${name}: ${cpu.toFixed(2)} CPU s/min, peak ${Math.round(peakBytes(pid) / 1e6)} MB`,
    );
  }
}

/** Gossip shares the event loop of the local API, so it waits about as long. */
async function measureDelay(label: string): Promise<void> {
  const delaysMs: number[] = [];
  for (const endMs = performance.now() + 60_000; performance.now() < endMs; await sleep(50)) {
    const startMs = performance.now();
    await local.memberships();
    delaysMs.push(performance.now() - startMs);
  }
  delaysMs.sort((a, b) => a - b);
  const [p99, max] = [0.99, 1].map((rank) =>
    delaysMs[Math.ceil(rank * delaysMs.length) - 1]?.toFixed(0),
  );
  console.log(`${label}, response time of the agent: p99 ${p99} ms, longest ${max} ms`);
}

/** CPU seconds of this process's finished children, see proc_pid_stat(5). */
function childSeconds(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ')[1]?.split(' ') ?? [];
  return (Number(fields[13]) + Number(fields[14])) / 100;
}

function measureWalks(label: string, oids: readonly string[]): void {
  const walk = `snmpbulkwalk -v2c -c ${COMMUNITY} -On -Cr48 ${device.address}`;
  const script = `for n in $(seq ${count}); do for oid in ${oids.join(' ')}; do ${walk} $oid; done; done`;
  const before = childSeconds();
  execFileSync('sh', ['-ec', script], { stdio: 'ignore', env: { ...process.env, MIBS: '' } });
  console.log(`snmpbulkwalk, ${label}: ${(childSeconds() - before).toFixed(2)} CPU s per round`);
}

await sleep(30_000);
await measure('idle', 1);
const credentials = { version: '2c', community: COMMUNITY } as const;
for (let n = 0; n < count; n++)
  await api.devices.save.mutate({ name: `switch-${n}`, address: device.address, credentials });
await sleep(90_000);
await measure('polling', 2);
await measureDelay('polling');
const devices = await api.devices.list.query();
const { ports } = await api.devices.get.query({ nodeId: devices[0]?.nodeId ?? '' });
const healthy = devices.filter(({ state, error }) => state === 'live' && error === '');
console.log(`${healthy.length} of ${count} devices are live, with ${ports.length} ports each`);
await launched.stop();
measureWalks('the same columns', COLUMNS);
measureWalks('both interface tables', ['1.3.6.1.2.1.2.2', '1.3.6.1.2.1.31.1.1']);
console.log(`load ${loadavg()[1]?.toFixed(1)}`);

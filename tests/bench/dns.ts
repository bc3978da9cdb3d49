/**
 * DNS queries per second under dnsperf: a real agent beside a Node.js socket that only echoes.
 *
 *     npm run bench -- dns [rounds]
 */
import { execFile } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import v8Flags from '@/agent/v8-flags.json';
import { AgentZone } from '../agent/cli/agent-zone';
import { percentile } from './percentile';

const NODES = ['a', 'b', 'c'];
const PORT = 26_766;
const QUERIES = 'b.node.opsbro A\nweb.group.opsbro A\ndefault.zone.opsbro SRV\n';
const rounds = Number(process.argv[2] ?? 5);

async function queriesPerSecond(port: number, file: string): Promise<number> {
  const options = ['-s', '127.0.0.1', '-p', String(port), '-d', file, '-l', '3'];
  const { stdout } = await promisify(execFile)('dnsperf', options);
  if (!/NOERROR \d+ \(100\.00%\)/.test(stdout)) throw new Error(`Queries failed:\n${stdout}`);
  return Number(/Queries per second:\s+([\d.]+)/.exec(stdout)?.[1]);
}

const zone = new AgentZone();
zone.built.nodeFlags = v8Flags;
zone.built.check('ok', 'summary: Always OK.\ncritical_if: "False"\n');
const echo = createSocket('udp4', (message, from) => {
  message.writeUInt8(message.readUInt8(2) | 0x80, 2);
  echo.send(message, from.port, from.address);
});
try {
  await once(echo.bind(0, '127.0.0.1'), 'listening');
  for (const name of NODES) {
    const dns = { enabled: name === 'a', port: PORT };
    await zone.add(name, { groups: ['web'], dns });
  }
  await zone.converged();
  // The agent rebuilds its name table twice a second.
  await sleep(1_000);
  const file = zone.path('queries');
  writeFileSync(file, QUERIES);
  const agent: number[] = [];
  const bare: number[] = [];
  for (let round = 0; round < rounds; round++) {
    agent.push(await queriesPerSecond(PORT, file));
    bare.push(await queriesPerSecond(echo.address().port, file));
  }
  const [ours, peer] = [percentile(agent, 0.5), percentile(bare, 0.5)];
  console.info(`Median queries/s of ${rounds} rounds, load ${loadavg()[0]?.toFixed(1)}`);
  console.table({ OpsBro: Math.round(ours), 'Bare socket': Math.round(peer), Ratio: ours / peer });
} finally {
  echo.close();
  zone.built.end();
}

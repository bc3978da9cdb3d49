import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { serialize } from 'node:v8';
import { WebSocket, WebSocketServer } from 'ws';
import { wire } from '@/common/protocol/wire';
import { startBenchServer } from '../bench-server';
import { clockFlag } from '../clock-flag';
import { LOOP_MS, START_UP_MS } from './recording';

/** The agent starts in real time, because its first collectors run programs with timeouts. */
const CLOCK = { speedFromMs: 8_000, speed: 20 };

/** Saves everything that a default agent on this host announces and reports. */
export async function recordAgent(directory: string, file: string, checkout = '.'): Promise<void> {
  const server = await startBenchServer(directory, { checkout });
  const series = new Map();
  const reports = new Map();
  const record = ({ params }) => {
    if (params?.path === 'report') reports.set(params.input.sequence, params.input);
    if (params?.path === 'announce')
      for (const one of params.input.series) series.set(one.slot, one);
  };
  const proxy = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  proxy.on('connection', (agent, { url }) => {
    const upstream = new WebSocket(`${server.url.replace('http', 'ws')}${url}`);
    const opened = once(upstream, 'open');
    upstream.on('message', (data, binary) => agent.send(data, { binary }));
    agent.on('close', () => upstream.terminate());
    agent.on('message', async (data, binary) => {
      if (binary) [wire.decode(data)].flat().forEach(record);
      await opened;
      upstream.send(data, { binary });
    });
  });
  await once(proxy, 'listening');
  const data = join(directory, 'agent');
  await server.enrol(data);
  // A host that was just busy would give every simulated agent an alert.
  mkdirSync(join(data, 'packs/local/linux'), { recursive: true });
  const thresholds = 'load_warning: 100\nload_critical: 100\n';
  writeFileSync(join(data, 'packs/local/linux/parameters.yaml'), thresholds);
  const uplink = [
    '--server',
    `ws://127.0.0.1:${proxy.address().port}/agent`,
    '--server-key',
    server.serverKey,
  ];
  const agent = spawn(
    process.execPath,
    [clockFlag(CLOCK), 'dist/agent/opsbro.mjs', 'agent', 'start', '--data', data, ...uplink],
    { cwd: checkout, stdio: ['ignore', 'ignore', 'inherit'] },
  );
  await sleep(CLOCK.speedFromMs + (START_UP_MS + LOOP_MS + 30_000) / CLOCK.speed);
  const recording = { series: [...series.values()], reports: [...reports.values()] };
  agent.kill();
  await once(agent, 'exit');
  proxy.close();
  await server.stop();
  if (recording.reports.length === 0) throw new Error('the agent reported nothing');
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, serialize(recording));
}

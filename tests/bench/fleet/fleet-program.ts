import { createWriteStream } from 'node:fs';
import { finished } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Acknowledged, FleetLook, FleetRequest } from './fleet-process';
import { REPORT_EVERY_MS } from './fleet-values';
import { SimulatedAgent } from './simulated-agent';
import type { FleetServer } from './simulated-link';

/**
 * Simulated hosts, with the arguments of `startFleet`. Each reports at its own offset within the
 * interval.
 */
let tookMs: number[] = [];
let troubles: string[] = [];
let isReporting = true;
const hasPast = process.argv[3] === 'true';

const agents = Array.from({ length: Number(process.argv[2]) }, (_, number) => {
  return new SimulatedAgent(number, (ms) => tookMs.push(ms));
});

function connect(server: FleetServer): void {
  for (const agent of agents) {
    void agent.connect(server, (reason) => troubles.push(reason));
    void keepReporting(agent, performance.now() + Math.random() * REPORT_EVERY_MS);
  }
}

/**
 * Keeps a fixed phase, like a real agent. Scheduling from the last report would permanently
 * synchronise more agents at each process pause. An agent reports only after it has connected.
 */
async function keepReporting(agent: SimulatedAgent, firstMs: number): Promise<void> {
  let isFirst = true;
  for (let dueMs = firstMs; ; dueMs += REPORT_EVERY_MS) {
    await sleep(Math.ceil(dueMs - performance.now()));
    if (!isReporting) return;
    if (isFirst && !agent.isConnected) continue;
    agent.report(isFirst && hasPast);
    isFirst = false;
  }
}

function look(): FleetLook {
  const seen = {
    connected: agents.filter(({ isConnected }) => isConnected).length,
    waiting: agents.reduce((sum, { waiting }) => sum + waiting, 0),
    ...{ troubles, tookMs },
  };
  tookMs = [];
  troubles = [];
  return seen;
}

async function finish(path: string): Promise<void> {
  isReporting = false;
  for (let tries = 0; tries < 600 && agents.some(({ waiting }) => waiting > 0); tries += 1) {
    await sleep(100);
  }
  const file = createWriteStream(path);
  for (const [agent, { link, acknowledgedMs }] of agents.entries()) {
    const line: Acknowledged = { agent, nodeId: link.nodeId, atMs: acknowledgedMs };
    file.write(`${JSON.stringify(line)}\n`);
  }
  await finished(file.end());
}

process.on('message', async (request: FleetRequest) => {
  if (request.kind === 'connect') connect(request);
  if (request.kind === 'finish') await finish(request.file);
  process.send?.(request.kind === 'look' ? look() : 'done');
});
process.once('disconnect', () => process.exit(0));
process.send?.(agents.map(({ link }) => Buffer.from(link.publicKey).toString('base64')));

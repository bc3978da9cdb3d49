import { createWriteStream } from 'node:fs';
import { finished } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { REPORT_LIMITS } from '@/common/protocol/report';
import { frameLength } from '@/common/protocol/sample-frame';
import type { Acknowledged, FleetLook, FleetRequest } from './fleet-process';
import { REPORT_EVERY_MS } from './fleet-values';
import { readRecording, replay, START_UP_MS } from './recording';
import { SimulatedAgent } from './simulated-agent';
import type { FleetServer } from './simulated-link';

/**
 * Simulated hosts, with the arguments of `startFleet`. Each reports at its own offset within the
 * interval.
 */
let tookMs: number[] = [];
let troubles: string[] = [];
let isReporting = true;
let routineTookMs: number[] = [];
const pastFromMs = Number(process.argv[3]);
const recording = readRecording(process.argv[4]);
/** By then, an agent has reported all its definitions and first results. */
const JOIN_MS = 5_000;
const firstReports = recording.reports.findIndex(
  ({ atMs }) => atMs > recording.reports[0].atMs + JOIN_MS,
);

const agents = Array.from({ length: Number(process.argv[2]) }, (_, number) => {
  return new SimulatedAgent(number, firstReports, (ms, isRoutine) => {
    tookMs.push(ms);
    if (isRoutine) routineTookMs.push(ms);
  });
});

function connect(servers: readonly FleetServer[]): void {
  for (const [number, agent] of agents.entries()) {
    const server = servers[number % servers.length];
    void agent.connect(server, recording.series, (reason) => troubles.push(reason));
    void keepReporting(agent, number);
  }
}

/**
 * Keeps a fixed phase, like a real agent. Scheduling from the last report would permanently
 * synchronise more agents at each process pause. An agent reports only after it has connected.
 */
async function keepReporting(agent: SimulatedAgent, number: number): Promise<void> {
  while (!agent.isConnected) await sleep(Math.random() * 2_000);
  const joinedMs = Date.now();
  const pastMs = pastFromMs === 0 ? 0 : Math.max(0, joinedMs - pastFromMs);
  agent.startMs = joinedMs - Math.floor(pastMs / REPORT_EVERY_MS) * REPORT_EVERY_MS;
  const frames = [];
  for (const report of replay(recording, number, agent.startMs)) {
    frames.push(...report.frames);
    const isBackfill = report.atMs > agent.startMs + START_UP_MS && report.atMs < joinedMs;
    if (isBackfill && hasRoom(frames)) continue;
    await sleep(Math.max(0, report.atMs - Date.now()));
    if (!isReporting) return;
    agent.report({ ...report, frames: frames.splice(0) });
  }
}

function hasRoom(frames): boolean {
  const samples = frames.reduce((sum, frame) => sum + frameLength(frame), 0);
  return frames.length < 0.8 * REPORT_LIMITS.frames && samples < 0.8 * REPORT_LIMITS.samples;
}

function look(): FleetLook {
  const seen = {
    connected: agents.filter(({ isConnected }) => isConnected).length,
    waiting: agents.reduce((sum, { waiting }) => sum + waiting, 0),
    joined: agents.filter(({ hasJoined }) => hasJoined).length,
    ...{ troubles, tookMs, routineTookMs },
  };
  tookMs = [];
  routineTookMs = [];
  troubles = [];
  return seen;
}

async function finish(path: string): Promise<void> {
  isReporting = false;
  for (let tries = 0; tries < 600 && agents.some(({ waiting }) => waiting > 0); tries += 1) {
    await sleep(100);
  }
  const file = createWriteStream(path);
  for (const [agent, { link, startMs, acknowledgedFrames }] of agents.entries()) {
    const line: Acknowledged = { agent, nodeId: link.nodeId, startMs, frames: acknowledgedFrames };
    file.write(`${JSON.stringify(line)}\n`);
  }
  await finished(file.end());
}

process.on('message', async (request: FleetRequest) => {
  if (request.kind === 'connect') connect(request.servers);
  if (request.kind === 'finish') await finish(request.file);
  process.send?.(request.kind === 'connect' ? 'done' : look());
});
process.once('disconnect', () => process.exit(0));
process.send?.(agents.map(({ link }) => Buffer.from(link.publicKey).toString('base64')));

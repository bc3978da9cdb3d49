import { Agent, request } from 'node:http';
import { runSeconds } from '../process-meter';
import type { Lane } from './load';
import type { RunningStore } from './stores';

export interface Flooded {
  readonly perSecond: number;
  /** CPU time of the store only. */
  readonly cpuMicroseconds: number;
}

/** Sends the loads in order, as fast as they are accepted, and waits for the last response. */
export async function flood(
  { pid, writeUrl, headers }: Pick<RunningStore, 'pid' | 'writeUrl' | 'headers'>,
  loads: readonly (readonly Lane[])[],
  samples: number,
): Promise<Flooded> {
  const agent = new Agent({ keepAlive: true });
  const cpuBefore = runSeconds(pid);
  const startedMs = performance.now();
  const sendLane = async (bodies: Lane) => {
    for (const body of bodies) await post(writeUrl, agent, headers, body);
  };
  for (const lanes of loads) await Promise.all(lanes.map(sendLane));
  const seconds = (performance.now() - startedMs) / 1_000;
  agent.destroy();
  const cpu = runSeconds(pid) - cpuBefore;
  return { perSecond: samples / seconds, cpuMicroseconds: (cpu / samples) * 1e6 };
}

function post(
  url: string,
  agent: Agent,
  headers: Readonly<Record<string, string>>,
  body: Uint8Array,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const asked = request(url, {
      ...{ method: 'POST', agent },
      headers: {
        'content-type': 'application/x-protobuf',
        'content-encoding': 'snappy',
        'x-prometheus-remote-write-version': '0.1.0',
        'content-length': body.length,
        ...headers,
      },
    });
    asked.on('error', reject);
    asked.on('response', (answer) => {
      let said = '';
      answer.setEncoding('utf8').on('data', (text) => {
        said += text;
      });
      answer.on('end', () => {
        if ((answer.statusCode ?? 500) < 300) resolve();
        else reject(new Error(`${url} answered ${answer.statusCode}: ${said.slice(0, 300)}`));
      });
    });
    asked.end(body);
  });
}

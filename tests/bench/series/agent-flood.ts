import { systemClock } from '@/common/node/system-clock';
import type { SampleFrame } from '@/common/protocol/report';
import { packFrame } from '@/common/protocol/sample-frame';
import type { BenchServer } from '../bench-server';
import { SimulatedLink } from '../fleet/simulated-link';
import { runSeconds } from '../process-meter';
import type { Flooded } from './flood';
import { type Load, STEP_MS, samplesOf } from './load';
import { hostOf, nameOf, Walks } from './walks';

const CONNECTED_AT_ONCE = 20;
/** After an outage, an agent sends its backlog in reports of the maximum size. */
const REPORTS_UNDER_WAY = 8;

/** An agent for each host, its series announced. */
export async function connectAgents(server: BenchServer, load: Load) {
  const [first, last] = load.hosts;
  const links: SimulatedLink[] = [];
  for (let host = first; host < last; host += 1) {
    links.push(new SimulatedLink(hostOf(host)));
  }
  await server.admitAll(
    links.map(({ publicKey }, index) => ({ publicKey, hostname: hostOf(first + index) })),
  );
  const slots = Array.from({ length: load.series }, (_, slot) => slot);
  const series = slots.map((slot) => {
    const metric = nameOf(slot).replace('_', '.');
    return {
      slot,
      metric,
      labels: {},
      path: metric,
      unit: 'count',
      kind: 'gauge',
      help: '',
    } as const;
  });
  await together(links, CONNECTED_AT_ONCE, async (link) => {
    const connection = await link.open(server);
    await connection.announce({ epoch: link.epoch, series });
  });
  const walks = new Walks();
  return links.map((link, index) => ({
    link,
    frameAt: (atMs: number) =>
      packFrame(
        atMs,
        slots,
        slots.map((slot) => walks.next(first + index, slot)),
      ),
    async report(frames: SampleFrame[]): Promise<void> {
      const answer = await link.report(frames, systemClock.wallMs());
      if (answer.kind !== 'taken') throw new Error(`not taken: ${answer.reason}`);
    },
  }));
}

/** Sends the same samples as agent reports, with one connection per agent. */
export async function floodByAgents(server: BenchServer, load: Load): Promise<Flooded> {
  const agents = await connectAgents(server, load);
  const reports = agents.map((agent) => ({
    agent,
    frames: Array.from({ length: load.rounds }, (_, round) =>
      agent.frameAt(load.fromMs + round * STEP_MS),
    ),
  }));
  const cpuBefore = runSeconds(server.pid);
  const startedMs = performance.now();
  await together(reports, REPORTS_UNDER_WAY, ({ agent, frames }) => agent.report(frames));
  const seconds = (performance.now() - startedMs) / 1_000;
  const cpu = runSeconds(server.pid) - cpuBefore;
  for (const { link } of agents) link.close();
  const samples = samplesOf(load);
  return { perSecond: samples / seconds, cpuMicroseconds: (cpu / samples) * 1e6 };
}

async function together<Item>(
  items: readonly Item[],
  atOnce: number,
  work: (item: Item) => Promise<void>,
): Promise<void> {
  const left = [...items];
  const some = async () => {
    for (let item = left.shift(); item !== undefined; item = left.shift()) await work(item);
  };
  await Promise.all(Array.from({ length: atOnce }, some));
}

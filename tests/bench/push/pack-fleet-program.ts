import type { FleetServer } from '../fleet/simulated-link';
import { PackAgent, type PackCosts } from './pack-agent';

/** Simulated hosts in a separate process; the argument is their number. */
export type PackFleetRequest =
  | ({ readonly kind: 'connect' } & FleetServer)
  /** Returns the pack costs since the last poll. */
  | { readonly kind: 'look' };

export interface PackFleetLook extends PackCosts {
  readonly connected: number;
}

const REPORT_MS = 10_000;

const costs: PackCosts = { bytes: 0, verifyMs: 0, hashMs: 0, orders: 0 };
const agents = Array.from({ length: Number(process.argv[2]) }, (_, number) => {
  return new PackAgent(number, costs);
});

function connect(server: FleetServer): void {
  for (const agent of agents) void agent.connect(server).then(() => reportAgain(agent));
}

/** Keeps the node from becoming stale. */
async function reportAgain(agent: PackAgent): Promise<void> {
  await agent.link.report([], Date.now());
  setTimeout(() => void reportAgain(agent), REPORT_MS);
}

function look(): PackFleetLook {
  const seen = { ...costs, connected: agents.filter(({ isConnected }) => isConnected).length };
  Object.assign(costs, { bytes: 0, verifyMs: 0, hashMs: 0, orders: 0 });
  return seen;
}

process.on('message', (request: PackFleetRequest) => {
  if (request.kind === 'connect') connect(request);
  process.send?.(request.kind === 'look' ? look() : 'done');
});
process.once('disconnect', () => process.exit(0));
process.send?.(agents.map(({ link }) => Buffer.from(link.publicKey).toString('base64')));

import { afterAll, beforeAll, expect, test } from 'vitest';
import type { User } from '@/common/admin/user';
import type { MemberView } from '@/common/fleet/member';
import { until } from '../scripts/launched';
import { CutCable } from '../support/cut-cable';
import { startTestServer, type TestServer, viewer } from '../support/test-server';
import { SmallFleet } from './small-fleet';

const PATIENCE_MS = 120_000;
const scope = 'global';
const operator: User = { ...viewer, id: 'u3', name: 'Olga', role: 'operator' };

let server: TestServer;
let fleet: SmallFleet;
let cables: CutCable[];

beforeAll(async () => {
  server = await startTestServer({ isEncrypted: true });
  fleet = new SmallFleet(server);
  cables = [new CutCable(), new CutCable(), new CutCable()];
  for (const cable of cables) await cable.open(server.port);
}, PATIENCE_MS);

afterAll(async () => {
  await fleet?.[Symbol.asyncDispose]();
  for (const cable of cables ?? []) await cable[Symbol.asyncDispose]();
  await server?.[Symbol.asyncDispose]();
});

const url = (cable: CutCable | undefined) => `https${cable?.url.slice('http'.length)}`;

async function push(text: string): Promise<number> {
  const { packs } = server.as(operator);
  const { revision: base } = await packs.files({ scope });
  const changes = [{ path: 'linux/notes.md', text }];
  return (await packs.push({ scope, base, reason: text, changes })).revision;
}

/** Number of nodes that report this revision. */
async function count(revision: number): Promise<number> {
  const nodes = await server.as(viewer).packs.nodes({ scope });
  return nodes.filter((node) => node.revision === revision).length;
}

test(
  'packs arrive through a relay without a direct route, and from a peer without a server',
  async () => {
    const names = ['one', 'two', 'far'];
    const members = await Promise.all(
      names.map((name, at) => fleet.join(name, { url: url(cables[at]) })),
    );
    const [one, , far] = members;
    if (one === undefined || far === undefined) throw new Error('nobody joined');
    const known = () => far.agent.cluster.membership?.members() ?? [];
    await until('one of them gossips', () => one.agent.cluster.membership !== undefined);
    const addresses = one.agent.cluster.membership?.self.metadata.addresses ?? [];
    for (const { agent } of members) agent.cluster.setServerSeeds(addresses);
    const isRelay = ({ metadata, state }: MemberView) => metadata.isRelay && state === 'alive';
    await until('they know their relays', () => known().filter(isRelay).length === 2, PATIENCE_MS);

    cables[2]?.cut();
    const first = await push('through a relay');
    await until('all run it', async () => (await count(first)) === names.length, PATIENCE_MS);
    expect(far.uplink.status().through).not.toBeNull();

    // The node misses the next revision and returns when the server is down.
    await fleet.end(far);
    const second = await push('from another node');
    await until('the others run it', async () => (await count(second)) === 2, PATIENCE_MS);
    for (const cable of cables) cable.cut();
    const back = await fleet.join('far', { url: url(cables[2]), directory: far.directory });
    await until('it has it', () => back.packs.running().global === second, PATIENCE_MS);
    expect(back.uplink.status().state).not.toBe('connected');
    expect(await count(second)).toBe(2);

    for (const cable of cables) cable.mend();
    await until('it says so', async () => (await count(second)) === names.length, PATIENCE_MS);
  },
  2 * PATIENCE_MS,
);

import { expect, test } from 'vitest';
import { LAN } from '@/agent/cluster/gossip/config';
import { RunningRules } from './support/running-rules';
import { SimCluster } from './support/sim-cluster';
import type { SimMember } from './support/sim-member';

/** By then all others have marked it dead and stopped broadcasting that. */
const TOLD_MS = 12_000;
/**
 * A list exchange, a probe and the timeout with two suspicions (24 s with one), on a slow clock.
 */
const FOUND_OUT_MS = (25_000 + 1_000 + 14_000) * 1.05;

test('among a hundred members, one that missed a death detects it well within a minute', {
  timeout: 60_000,
}, () => {
  let unaware = 0;
  for (let seed = 1; seed <= 12; seed++) {
    const cluster = hundred(seed);
    const [gone, deaf] = cluster.members as [SimMember, SimMember];
    const state = () => deaf.gossip?.find(gone.id)?.state;
    const hearAgain = withoutNews(deaf);
    gone.crash();
    cluster.run(TOLD_MS);
    hearAgain();
    if (state() === 'alive') unaware += 1;
    cluster.run(FOUND_OUT_MS - TOLD_MS);
    expect(state(), `seed ${seed}`).toBe('dead');
  }
  expect(unaware).toBeGreaterThan(5);
});

test('a member that receives missed metadata of a dead member probes it immediately', {
  timeout: 60_000,
}, () => {
  for (let seed = 1; seed <= 4; seed++) {
    const cluster = hundred(seed);
    const [gone, shown] = cluster.members as [SimMember, SimMember];
    const state = () => shown.gossip?.find(gone.id)?.state;
    gone.crash();
    cluster.run(FOUND_OUT_MS);
    expect(state()).toBe('dead');
    expect(shown.gossip?.submit(gone.introduction(9))).toBe(true);
    withoutNews(shown);
    cluster.run(2 * LAN.probeIntervalMs);
    expect(state(), `seed ${seed}`).toBe('suspect');
  }
});

function hundred(seed: number): SimCluster {
  const witness = new RunningRules();
  return new SimCluster({ seed, members: 100, config: LAN, witness, isAcquainted: true });
}

/**
 * The member responds to probes but receives no broadcasts with them.
 * @returns a function that undoes this
 */
function withoutNews({ machine: { port } }: SimMember): () => void {
  const { receiver } = port;
  if (receiver === undefined) throw new Error('nobody listens');
  port.receiver = {
    packet: (from, packet) => receiver.packet(from, { ...packet, broadcasts: [] }),
    request: (from, request) => receiver.request(from, request),
  };
  return () => {
    port.receiver = receiver;
  };
}

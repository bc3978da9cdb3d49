import { type ChildProcess, fork } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { build } from 'esbuild';
import { senderIdOf } from '@/agent/cluster/gossip/codec/id-bytes';
import { LAN } from '@/agent/cluster/gossip/config';
import v8Flags from '@/agent/v8-flags.json';
import { TransportRig } from '../agent/cluster/transport/transport-rig';
import { openRealGossip, type RealGossip } from '../support/real-gossip';
import type { VictimStatus } from './gossip-victim-program';
import { answerOf } from './support/program';
import { ZONE, zoneRing } from './support/zone-sealing';

const PEERS = ['peer-1', 'peer-2'];
const JOIN_MS_MAX = 30_000;
const PROBED_EVERY_MS = 20;
/** Time for the last probe responses to arrive. */
const LINGER_MS = 300;

/**
 * Three real members: the victim in a separate process with the agent's V8 flags, and two in this
 * one.
 */
export class AttackedZone {
  readonly #peers: RealGossip[] = [];
  readonly #prober = new TransportRig(zoneRing(), 72);
  #victim: ChildProcess | undefined;
  #changes = 0;
  #sequence = 0;

  /** Resolves when membership has converged. */
  async open(folder: string): Promise<void> {
    await this.#prober.start({ zone: ZONE });
    for (const name of PEERS) {
      const listen = { host: '127.0.0.1', port: 0 };
      const own = join(folder, name);
      this.#peers.push(await openRealGossip({ name, listen, folder: own, config: LAN }));
    }
    const ids = [this.#prober.id, ...this.#peers.map(({ gossip }) => gossip.self.metadata.id)];
    const words = [join(folder, 'victim'), ...ids.map(senderIdOf)];
    this.#victim = fork(await builtVictim(folder), words, { execArgv: v8Flags, stdio: 'inherit' });
    const { port } = await answerOf<VictimStatus>(this.#victim);
    for (const { gossip } of this.#peers) {
      gossip.onChange(() => this.#changes++);
      gossip.onEvent(() => this.#changes++);
      gossip.setSeeds([`127.0.0.1:${port}`]);
      gossip.start();
    }
    await this.#untilAllKnowAll();
  }

  /** The victim's status, plus the changes that its peers observed. */
  async status(): Promise<VictimStatus> {
    if (this.#victim === undefined) throw new Error('not opened');
    const status = await answerOf<VictimStatus>(this.#victim, 'status');
    return { ...status, changes: status.changes + this.#changes };
  }

  /** Pings the victim during an action. An unacknowledged ping has infinite latency. */
  async probedDuring<Done>(act: () => Promise<Done>): Promise<[Done, roundTripsMs: number[]]> {
    const { id, port } = await this.status();
    const { transport } = this.#prober.open;
    const probes = new Map<number, { readonly askedMs: number; roundTripMs: number }>();
    transport.listen({
      packet(_, packet) {
        const probe = packet.kind === 'ack' ? probes.get(packet.sequence) : undefined;
        if (probe !== undefined) probe.roundTripMs = performance.now() - probe.askedMs;
      },
      request: () => ({ kind: 'pong' }),
    });
    const timer = setInterval(() => {
      const sequence = ++this.#sequence;
      probes.set(sequence, { askedMs: performance.now(), roundTripMs: Number.POSITIVE_INFINITY });
      transport.send(`127.0.0.1:${port}`, { kind: 'ping', sequence, target: id, broadcasts: [] });
    }, PROBED_EVERY_MS);
    const done = await act().finally(() => clearInterval(timer));
    await sleep(LINGER_MS);
    return [done, [...probes.values()].map(({ roundTripMs }) => roundTripMs)];
  }

  close(): void {
    this.#prober.remove();
    this.#victim?.kill();
    for (const { gossip, open } of this.#peers) {
      gossip.stop();
      open.close();
    }
  }

  async #untilAllKnowAll(): Promise<void> {
    const endMs = performance.now() + JOIN_MS_MAX;
    const knowsAll = ({ gossip }: RealGossip) => gossip.members().length > PEERS.length;
    while ((await this.status()).aliveCount <= PEERS.length || !this.#peers.every(knowsAll)) {
      if (performance.now() > endMs) throw new Error('the members did not find one another');
      await sleep(100);
    }
  }
}

/** Bundled like the agent, since a TypeScript loader would inflate its memory. */
async function builtVictim(folder: string): Promise<string> {
  const outfile = join(folder, 'victim.mjs');
  const entryPoints = [join(import.meta.dirname, 'gossip-victim-program.ts')];
  await build({ entryPoints, outfile, bundle: true, platform: 'node', format: 'esm' });
  return outfile;
}

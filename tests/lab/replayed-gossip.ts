import { join } from 'node:path';
import { setTimeout as sleep, setImmediate as turn } from 'node:timers/promises';
import { WAN } from '@/agent/cluster/gossip/config';
import type { GossipStore, Snapshot } from '@/agent/cluster/gossip/gossip-deps';
import { HEAD_BYTES, TAG_BYTES } from '@/agent/cluster/transport/frame';
import type { Clock } from '@/common/base/clock';
import type { Random } from '@/common/base/random';
import { systemClock } from '@/common/node/system-clock';
import { openRealGossip, type RealGossip } from '../support/real-gossip';
import { type Finding, type GoalOptions, none, noted } from './goal';
import { sayByStream } from './support/one-stream';
import { type Plug, Wire, type Written, type WrittenStream } from './support/wire';

export interface ReplayedGossipOptions extends GoalOptions {
  /** Duration of the recording. */
  readonly recordMs: number;
  readonly pauseMs: number;
  readonly members: number;
}

const TIMES = 3;
const BATCH = 20;
const BATCH_MS_MAX = 2_000;
const TELL_MS = 1_000;
const JOIN_MS_MAX = 60_000;
const SETTLE_MS = 5_000;
const DAY_MS = 86_400_000;
/** Size of a record with an empty frame; every response is longer. */
const CHALLENGE_BYTES = 4 + HEAD_BYTES + TAG_BYTES;

/** Verifies that replaying recorded gossip has no effect. */
export async function runReplayedGossip(options: ReplayedGossipOptions): Promise<Finding[]> {
  const zone = new RecordedZone(options);
  try {
    await zone.open();
    await zone.live();
    const findings = [noted('written down', zone.recordedWords)];
    findings.push(...(await zone.replay('at once')));
    await sleep(options.pauseMs);
    findings.push(...(await zone.replay(`after ${options.pauseMs / 1_000} s`)));
    await zone.restart(systemClock);
    findings.push(...(await zone.replay('after a restart')));
    await zone.restart({ ...systemClock, wallMs: () => systemClock.wallMs() + DAY_MS });
    findings.push(...(await zone.replay('a day later')));
    return findings;
  } finally {
    zone.close();
  }
}

interface WiredMember extends RealGossip {
  readonly plug: Plug;
  readonly store: GossipStore;
}

class RecordedZone {
  readonly #options: ReplayedGossipOptions;
  readonly #wire = new Wire();
  readonly #members: WiredMember[] = [];
  #recorded: readonly Written[] = [];
  #recordedStreams: readonly WrittenStream[] = [];
  #changes: string[] = [];
  #events = 0;

  constructor(options: ReplayedGossipOptions) {
    this.#options = options;
  }

  get recordedWords(): string {
    return `${this.#recorded.length} datagrams, ${this.#recordedStreams.length} streams`;
  }

  async open(): Promise<void> {
    for (let index = 0; index < this.#options.members; index++) {
      this.#members.push(await this.#start(index, systemClock));
    }
    await this.#untilAllKnowAll();
  }

  /** Broadcasts and syncs member lists every second, since an idle zone sends little but probes. */
  async live(): Promise<void> {
    const { isOver, random, recordMs, say } = this.#options;
    const endMs = performance.now() + recordMs;
    while (performance.now() < endMs && !isOver()) {
      const [notifier, other] = shuffled(this.#members, random);
      notifier?.gossip.sendEvent('lab', `at ${Math.round(performance.now())}`);
      if (other !== undefined) notifier?.gossip.join(other.plug.address, () => undefined);
      await sleep(TELL_MS);
    }
    this.#recorded = [...this.#wire.written];
    this.#recordedStreams = this.#wire.streams.filter(({ chunks }) => chunks.length > 0);
    if (this.#recordedStreams.length === 0) throw new Error('no stream was written down');
    say(`${this.recordedWords} written down`);
    await sleep(SETTLE_MS);
  }

  /** Restarts the first member with its data intact. */
  async restart(clock: Clock): Promise<void> {
    const [victim] = this.#members;
    victim?.gossip.stop();
    victim?.open.close();
    this.#members[0] = await this.#start(0, clock, victim);
    await this.#untilAllKnowAll();
    await sleep(SETTLE_MS);
  }

  /** Replays everything three times in random order. */
  async replay(when: string): Promise<Finding[]> {
    this.#changes = [];
    this.#events = 0;
    const findings = [...(await this.#replayDatagrams(when)), ...(await this.#replayStreams(when))];
    await sleep(SETTLE_MS);
    if (this.#changes.length > 0) this.#options.say(this.#changes.slice(0, 5).join('\n'));
    return [
      ...findings,
      none(`changes of members ${when}`, this.#changes.length),
      none(`events heard ${when}`, this.#events),
    ];
  }

  async #replayDatagrams(when: string): Promise<Finding[]> {
    const again = this.#again(this.#recorded);
    const before = this.#counts();
    for (let at = 0; at < again.length; at += BATCH) await this.#pass(again.slice(at, at + BATCH));
    const dropped = this.#counts().dropped - before.dropped;
    this.#options.say(`${when}: ${dropped} of ${again.length} datagrams dropped`);
    return [none(`of ${again.length} datagrams ${when}, not dropped`, again.length - dropped)];
  }

  /**
   * Bypasses the recorder, so the protocol may see only as many requests as streams pass through
   * it.
   */
  async #replayStreams(when: string): Promise<Finding[]> {
    const again = this.#again(this.#recordedStreams);
    const before = this.#counts();
    const passedBefore = this.#wire.streams.length - this.#wire.openStreamCount;
    let answered = 0;
    for (const { to, chunks } of again) {
      if ((await sayByStream(to.port, Buffer.concat(chunks))) > CHALLENGE_BYTES) answered++;
    }
    const after = this.#counts();
    const dropped = after.dropped - before.dropped;
    const heard = after.asked - before.asked - (this.#wire.streams.length - passedBefore);
    this.#options.say(`${when}: ${dropped} of ${again.length} streams dropped`);
    return [
      none(`of ${again.length} streams ${when}, not dropped`, again.length - dropped),
      none(`that got through to the protocol ${when}`, Math.max(0, heard)),
      none(`that got more than a challenge ${when}`, answered),
    ];
  }

  #again<Item>(items: readonly Item[]): Item[] {
    return shuffled(Array.from({ length: TIMES }, () => items).flat(), this.#options.random);
  }

  close(): void {
    for (const { gossip, open } of this.#members) {
      gossip.stop();
      open.close();
    }
    this.#wire.close();
  }

  async #start(index: number, clock: Clock, before?: WiredMember): Promise<WiredMember> {
    let plug = before?.plug;
    const store = before?.store ?? inMemory();
    const real = await openRealGossip({
      ...{
        name: `node-${index}`,
        listen: { host: '127.0.0.1', port: 0 },
        config: WAN,
        clock,
        store,
      },
      folder: join(this.#options.folder, `node-${index}`),
      seed: new Uint8Array(32).fill(index + 1),
      told: async ({ port }) => {
        plug ??= await this.#wire.plug(port);
        plug.port = port;
        return plug.address;
      },
    });
    if (plug === undefined) throw new Error('it told nobody where it listens');
    real.gossip.onChange(({ change, name }) => {
      this.#changes.push(`node-${index}: ${change} ${name}`);
    });
    real.gossip.onEvent(() => {
      this.#events += 1;
    });
    real.gossip.setSeeds(this.#members.map((member) => member.plug.address));
    real.gossip.start();
    return { ...real, plug, store };
  }

  async #untilAllKnowAll(): Promise<void> {
    const knowsAll = ({ gossip }: WiredMember) =>
      gossip.members().filter(({ state }) => state === 'alive').length === this.#members.length;
    const endMs = performance.now() + JOIN_MS_MAX;
    while (!this.#members.every(knowsAll)) {
      if (performance.now() > endMs) throw new Error('the members did not find one another');
      await sleep(100);
    }
  }

  /** Batches are sized to fit a socket buffer on a busy host. */
  async #pass(batch: readonly Written[]): Promise<void> {
    const wanted = this.#counts().dropped + batch.length;
    const endMs = performance.now() + BATCH_MS_MAX;
    for (const written of batch) this.#wire.pass(written);
    while (this.#counts().dropped < wanted && performance.now() < endMs) await turn();
  }

  #counts(): { dropped: number; asked: number } {
    const causes = this.#members.map(({ open }) => open.counters.dropped);
    return {
      dropped: causes.reduce((sum, { replayed, stale }) => sum + replayed + stale, 0),
      asked: this.#members.reduce((sum, { gossip }) => sum + gossip.counters.streamsAnswered, 0),
    };
  }
}

function shuffled<Item>(items: readonly Item[], random: Random): Item[] {
  const keyed = items.map((item) => ({ item, key: random.next() }));
  return keyed.sort((one, other) => one.key - other.key).map(({ item }) => item);
}

function inMemory(): GossipStore {
  let kept: Snapshot | undefined;
  return {
    load: () => kept,
    save: (snapshot) => {
      kept = snapshot;
    },
  };
}

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '@/common/base/errors';
import type { Random } from '@/common/base/random';
import type { MemberState } from '@/common/fleet/member';
import { runSeconds } from '../bench/process-meter';
import {
  atMost,
  between,
  distribution,
  type Finding,
  type GoalOptions,
  none,
  noted,
  within,
} from './goal';
import { type GossipHost, GossipHosts } from './support/gossip-hosts';

const PROGRAM = join(import.meta.dirname, '../../dist/agent/opsbro.mjs');
const SEEDS = 3;
const AT_ONCE = 2;
const KILL_EVERY_MS = 60_000;
const STOPPED_SHARE = 0.2;
const STOPPED_MS = { min: 1_000, max: 30_000 };
const REST_MS = 60_000;
const REST_MS_MAX = 300_000;
/** Time for memory to settle after code has loaded. */
const SETTLED_MS = 30_000;
const IDLE_MS = 30_000;

export interface GossipStormOptions extends GoalOptions {
  readonly agents: number;
  /** Duration, counted from membership convergence. */
  readonly stormMs: number;
  /** Loss and duplication as fractions; one-way latency. */
  readonly weather: {
    readonly loss: number;
    readonly delayMs: number;
    readonly jitterMs: number;
    readonly duplicate: number;
  };
}

/**
 * Real agents under packet loss, delay and duplication. A fifth are paused at random, and one is
 * killed per minute.
 */
export async function runGossipStorm(options: GossipStormOptions): Promise<Finding[]> {
  const { agents, folder, say } = options;
  await using lab = await GossipHosts.open({
    name: 'obs',
    prefix: '10.79',
    hosts: agents,
    program: PROGRAM,
    folder,
    hasPacks: false,
  });
  const storm = new Storm(options, lab);
  const metMs = await storm.meet();
  say(`all ${agents} know each other after ${Math.round(metMs / 1_000)} s`);
  await storm.rage();
  const calmMs = performance.now();
  const restedMs = await storm.rest();
  const again = restedMs === undefined ? Number.POSITIVE_INFINITY : restedMs - calmMs;
  const grownAtOnceMb = storm.memoryGrowthMb();
  // Idle as long as before the storm, or uncollected garbage would count as growth.
  await sleep(SETTLED_MS + IDLE_MS);
  const grownMb = storm.memoryGrowthMb();
  const agreed = 'all see the same again after the last fault';
  return [
    noted('agents; until all knew each other', `${agents}; ${Math.round(metMs / 1_000)} s`),
    noted('kills; stops', `${storm.kills}; ${storm.stops}`),
    within(agreed, again, REST_MS),
    none('agents that ended by themselves', storm.endedCount),
    atMost('processor that an agent took at rest, of one core', storm.idlePercent, 1, '%'),
    noted('memory that agents had more as soon as all agreed', distribution(grownAtOnceMb, 'MB')),
    noted('the same at rest', distribution(grownMb, 'MB')),
    atMost('memory that an agent had more at rest, the most', Math.max(0, ...grownMb), 5, 'MB'),
  ];
}

class Storm {
  readonly #options: GossipStormOptions;
  readonly #lab: GossipHosts;
  readonly #random: Random;
  readonly #memoryBefore = new Map<number, number>();
  /** Killed and not yet restarted. */
  readonly #killed = new Set<GossipHost>();
  /** Mean idle CPU usage, as a percentage of one core. */
  idlePercent = 0;
  #isOver = false;
  kills = 0;
  stops = 0;

  constructor(options: GossipStormOptions, lab: GossipHosts) {
    this.#options = options;
    this.#lab = lab;
    this.#random = options.random;
  }

  async meet(): Promise<number> {
    const startedMs = performance.now();
    for (const host of this.#lab.hosts) host.setKey(1);
    const waiting = [...this.#lab.hosts];
    while (waiting.length > 0) {
      await Promise.all(waiting.splice(0, AT_ONCE).map((host) => this.#start(host)));
    }
    const knownMs = await this.#agreed(REST_MS_MAX);
    if (knownMs === undefined) throw new Error('They never came to know each other.');
    return knownMs - startedMs;
  }

  async rage(): Promise<void> {
    const { isOver, say, stormMs, weather } = this.#options;
    await sleep(SETTLED_MS);
    await this.#idle();
    for (const { pid } of this.#lab.hosts) {
      if (pid !== undefined) this.#memoryBefore.set(pid, memoryMb(pid));
    }
    await this.#tell(weather.loss, weather.delayMs, weather.jitterMs, weather.duplicate);
    const endMs = performance.now() + stormMs;
    const stopping = Array.from(
      { length: Math.ceil(this.#options.agents * STOPPED_SHARE) },
      (_, place) => this.#stopAgain(place),
    );
    // Kills follow a fixed schedule, since on a loaded host a restart outlasts the interval.
    const killing: Promise<void>[] = [];
    for (let dueMs = performance.now(); dueMs < endMs && !isOver(); dueMs += KILL_EVERY_MS) {
      killing.push(this.#killOne().catch((error: unknown) => say(messageOf(error))));
      await sleep(Math.max(0, Math.min(dueMs + KILL_EVERY_MS, endMs) - performance.now()));
      say(`${this.kills} killed, ${this.stops} stopped, ${this.endedCount} ended by themselves`);
    }
    this.#isOver = true;
    await Promise.all([...stopping, ...killing]);
    await this.#tell(0, 0, 0, 0);
  }

  async #idle(): Promise<void> {
    const pids = this.#lab.hosts.flatMap(({ pid }) => pid ?? []);
    const spentSeconds = () => pids.reduce((sum, pid) => sum + runSeconds(pid), 0);
    const before = spentSeconds();
    await sleep(IDLE_MS);
    const spent = (spentSeconds() - before) / pids.length;
    this.idlePercent = (100 * spent) / (IDLE_MS / 1_000);
  }

  /** @returns when the views converged */
  rest(): Promise<number | undefined> {
    return this.#agreed(REST_MS_MAX);
  }

  get endedCount(): number {
    return this.#lab.hosts.filter(({ hasEnded }) => hasEnded).length;
  }

  /** Covers only agents that were never killed. */
  memoryGrowthMb(): number[] {
    return this.#lab.hosts.flatMap(({ pid }) => {
      const before = pid === undefined ? undefined : this.#memoryBefore.get(pid);
      return pid === undefined || before === undefined ? [] : [memoryMb(pid) - before];
    });
  }

  async #start(host: GossipHost): Promise<void> {
    const seeds = this.#lab.hosts.slice(0, SEEDS).map(({ address }) => address);
    // With collectors or LAN timing, a hundred agents would overload the lab host. They would
    // declare each other dead from CPU starvation instead of the injected faults.
    await host.start('--gossip-seeds', seeds.join(','), '--gossip-profile', 'wan');
  }

  async #killOne(): Promise<void> {
    const host = this.#any();
    this.#killed.add(host);
    await host.kill('SIGKILL');
    this.kills += 1;
    await sleep(between(this.#random, 0, 20_000));
    await this.#start(host);
    this.#killed.delete(host);
  }

  /** Pauses agents of each fifth in turn until the storm ends. */
  async #stopAgain(place: number): Promise<void> {
    const share = Math.floor(1 / STOPPED_SHARE);
    while (!this.#isOver) {
      const member = place * share + Math.floor(this.#random.next() * share);
      const host = this.#lab.hosts[member] ?? this.#any();
      host.signal('SIGSTOP');
      this.stops += 1;
      await sleep(between(this.#random, STOPPED_MS.min, STOPPED_MS.max));
      host.signal('SIGCONT');
      await sleep(between(this.#random, 0, STOPPED_MS.min));
    }
  }

  #any(): GossipHost {
    const running = this.#lab.hosts.filter((host) => !this.#killed.has(host));
    return running[Math.floor(this.#random.next() * running.length)] ?? this.#lab.at(0);
  }

  async #agreed(timeoutMs: number): Promise<number | undefined> {
    const endMs = performance.now() + timeoutMs;
    while (performance.now() < endMs) {
      if (await this.#isAgreed()) return performance.now();
      await sleep(500);
    }
    return undefined;
  }

  /** Queries agents in sequence and stops at the first disagreement, to limit their load. */
  async #isAgreed(): Promise<boolean> {
    for (const host of this.#lab.hosts) {
      const view = await host.view().catch(() => ({}));
      if (!this.#isWhole(view)) return false;
    }
    return true;
  }

  #isWhole(view: Record<string, MemberState>): boolean {
    const states = Object.values(view);
    return states.length === this.#options.agents && states.every((state) => state === 'alive');
  }

  async #tell(loss: number, delayMs: number, jitterMs: number, duplicate: number): Promise<void> {
    const settings = { loss, delay_ms: delayMs, jitter_ms: jitterMs, duplicate };
    for (const [name, value] of Object.entries(settings)) {
      await this.#lab.switch.tell(`set ${name} ${value}`);
    }
  }
}

function memoryMb(pid: number): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return Number(/^VmRSS:\s+(\d+) kB/m.exec(status)?.[1] ?? 0) / 1_000;
}

import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@/common/base/random';
import type { DemoAgent } from '../../../scripts/lib/demo/demo-fleet.mjs';
import { between, spread } from '../goal';
import type { PlayedFleet } from './played-fleet';
import type { Condition, Truth } from './truth';

/** An injected fault, and the agent's true condition while it lasts. */
interface Fault {
  readonly name: string;
  readonly condition: Condition;
  begin(agent: DemoAgent, fleet: PlayedFleet): void | Promise<void>;
  end(agent: DemoAgent, fleet: PlayedFleet): void | Promise<void>;
}

const FAULTS: readonly Fault[] = [
  {
    ...{ name: 'killed', condition: 'gone' },
    begin: (agent) => agent.kill(),
    end: (agent) => agent.start(),
  },
  {
    ...{ name: 'stopped', condition: 'gone' },
    begin: (agent) => agent.pause(),
    end: (agent) => agent.resume(),
  },
  {
    ...{ name: 'cut off its peers', condition: 'up' },
    begin: (agent, fleet) => fleet.cut(agent),
    end: (agent, fleet) => fleet.mend(agent),
  },
  {
    ...{ name: 'cut off the server', condition: 'unheard' },
    begin: (agent) => agent.cut(),
    end: (agent) => agent.mend(),
  },
  {
    ...{ name: 'cut off from all', condition: 'isolated' },
    async begin(agent, fleet) {
      agent.cut();
      await fleet.cut(agent);
    },
    async end(agent, fleet) {
      agent.mend();
      await fleet.mend(agent);
    },
  },
];

const HOLD_MS = { min: 2_000, max: 45_000 };
/** Long enough to observe the recovery. */
const REST_MS = { min: 6_000, max: 15_000 };

export interface TroubleOptions {
  readonly fleet: PlayedFleet;
  readonly truth: Truth;
  readonly random: Random;
  readonly say: (line: string) => void;
  readonly isOver: () => boolean;
}

/** Injects random concurrent faults into agents and records their true conditions. */
export class Troublemaker {
  readonly done = new Map<string, number>();
  /** Time that each took to reconnect to the server. */
  readonly returnsMs: number[] = [];
  readonly #options: TroubleOptions;
  readonly #busy = new Set<DemoAgent>();

  constructor(options: TroubleOptions) {
    this.#options = options;
    for (const { nodeId } of options.fleet.agents) options.truth.change(nodeId, 'up', Date.now());
  }

  /** @param atOnce number of concurrent faults */
  async rage(atOnce: number): Promise<void> {
    await Promise.all(Array.from({ length: atOnce }, () => this.#trouble()));
  }

  async #trouble(): Promise<void> {
    const { fleet, random, isOver } = this.#options;
    while (!isOver()) {
      const free = fleet.agents.filter((agent) => !this.#busy.has(agent));
      const agent = free[Math.floor(random.next() * free.length)];
      const fault = FAULTS[Math.floor(random.next() * FAULTS.length)];
      if (agent === undefined || fault === undefined) return;
      this.#busy.add(agent);
      await this.#happen(agent, fault);
      await sleep(between(random, REST_MS.min, REST_MS.max));
      this.#busy.delete(agent);
    }
  }

  async #happen(agent: DemoAgent, { name, condition, begin, end }: Fault): Promise<void> {
    const { fleet, truth, random, say } = this.#options;
    const holdMs = spread(random, HOLD_MS.min, HOLD_MS.max);
    say(`${agent.name} is ${name} for ${(holdMs / 1_000).toFixed(1)} s`);
    this.done.set(name, (this.done.get(name) ?? 0) + 1);
    truth.change(agent.nodeId, condition, Date.now());
    await begin(agent, fleet);
    await sleep(holdMs);
    await end(agent, fleet);
    if (condition === 'up') return;
    truth.change(agent.nodeId, 'returning', Date.now());
    this.returnsMs.push(await fleet.returned(agent));
    truth.change(agent.nodeId, 'up', Date.now());
  }
}

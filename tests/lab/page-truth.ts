import { setTimeout as sleep } from 'node:timers/promises';
import type { MembershipEvidence } from '@/common/fleet/membership-view';
import { distribution, type Finding, type GoalOptions, none, noted, within } from './goal';
import { Onlookers, type Seen } from './support/onlookers';
import { PlayedFleet } from './support/played-fleet';
import { Troublemaker } from './support/troublemaker';
import { type Delay, type Lie, Truth } from './support/truth';

export interface PageTruthOptions extends GoalOptions {
  readonly agents: number;
  /** Duration of fault injection. */
  readonly troubleMs: number;
}

const LOOK_MS = 1_000;
const START_MS_MAX = 240_000;
const GONE_KNOWN_MS = 10_000;
/** Allows for a process restart or reconnect backoff. */
const RETURN_MS = 30_000;
const RETURN_KNOWN_MS = 5_000;
const LIE_MS = 5_000;
const EXAMINED_MAX = 4;
/** One in this many agents has a fault at any time. */
const TROUBLED_SHARE = 5;
/** The clock is shared, but an event is recorded slightly before or after it happens. */
const SLACK_MS = 1_500;

/**
 * Randomly kills, pauses and partitions the demo fleet. Every second, the API and the node list in
 * a browser are compared with the injected faults.
 */
export async function runPageTruth(options: PageTruthOptions): Promise<Finding[]> {
  const { folder, agents, say, troubleMs, isOver } = options;
  const fleet = await PlayedFleet.start(folder, agents, say);
  let onlookers: Onlookers | undefined;
  try {
    await fleet.allowCuts();
    onlookers = await Onlookers.open(fleet.url, fleet.setUpLink);
    const settledMs = await settled(fleet, onlookers);
    say(`all ${agents} are live on the page`);
    const truth = new Truth();
    const endMs = performance.now() + troubleMs;
    const isDone = () => isOver() || performance.now() > endMs;
    const trouble = new Troublemaker({ ...options, fleet, truth, isOver: isDone });
    const watch = new Watch(fleet, onlookers, truth, say);
    let isCalm = false;
    const watching = watch.run(() => isCalm);
    await trouble.rage(Math.max(1, Math.round(agents / TROUBLED_SHARE)));
    isCalm = true;
    await watching;
    truth.close(Date.now());
    return [
      noted('agents; until all were live on the page', `${agents}; ${seconds(settledMs)} s`),
      noted(
        'what happened',
        [...trouble.done].map(([what, times]) => `${times} ${what}`).join(', '),
      ),
      noted('let go, until back at the server', distribution(trouble.returnsMs, 'ms')),
      within('the longest', Math.max(0, ...trouble.returnsMs), RETURN_MS),
      ...findings(truth),
      none('witnesses who were not there, or gone themselves', watch.falseWitnesses),
      none('held for down without a witness', watch.withoutWitness),
      none('errors of the page', onlookers.faults.length),
    ];
  } finally {
    await onlookers?.close();
    await fleet.stop();
  }
}

function findings({ delays, lies }: Truth): Finding[] {
  const after = (condition: Delay['condition']) =>
    delays.filter((delay) => delay.condition === condition).map(({ ms }) => ms);
  const gone = [...after('gone'), ...after('isolated')];
  const back = after('up');
  const worst = (kinds: readonly Delay['condition'][]) =>
    Math.max(0, ...lies.filter(({ condition }) => kinds.includes(condition)).map(({ ms }) => ms));
  return [
    noted('gone, until it was shown', distribution(gone, 'ms')),
    within('the longest', Math.max(0, ...gone), GONE_KNOWN_MS),
    noted('back at the server, until it was shown', distribution(back, 'ms')),
    within('the longest', Math.max(0, ...back), RETURN_KNOWN_MS),
    within('shown as not there although it was, the longest', worst(['up', 'unheard']), LIE_MS),
    within(
      'shown as there again although it was gone, the longest',
      worst(['gone', 'isolated']),
      LIE_MS,
    ),
  ];
}

async function settled(fleet: PlayedFleet, onlookers: Onlookers): Promise<number> {
  const startedMs = performance.now();
  for (;;) {
    const seen = await onlookers.atPage();
    const tookMs = performance.now() - startedMs;
    if (fleet.agents.every(({ nodeId }) => seen.get(nodeId) === 'live')) return tookMs;
    if (tookMs > START_MS_MAX) throw new Error('They never were all live on the page.');
    await sleep(LOOK_MS);
  }
}

/** Polls every second and reports a wrong status immediately. */
class Watch {
  readonly #fleet: PlayedFleet;
  readonly #onlookers: Onlookers;
  readonly #truth: Truth;
  readonly #say: (line: string) => void;
  /** Number of evidence requests per down node. */
  readonly #examined = new Map<string, number>();
  falseWitnesses = 0;
  withoutWitness = 0;

  constructor(fleet: PlayedFleet, onlookers: Onlookers, truth: Truth, say: (line: string) => void) {
    this.#fleet = fleet;
    this.#onlookers = onlookers;
    this.#truth = truth;
    this.#say = say;
  }

  async run(isOver: () => boolean): Promise<void> {
    let toldLies = 0;
    while (!isOver()) {
      const nextMs = performance.now() + LOOK_MS;
      const api = await this.#onlookers.atApi();
      this.#compare('API', api);
      this.#compare('page', await this.#onlookers.atPage());
      await this.#examine(api);
      for (const lie of this.#truth.lies.slice(toldLies)) this.#say(this.#words(lie));
      toldLies = this.#truth.lies.length;
      await sleep(Math.max(0, nextMs - performance.now()));
    }
  }

  #compare(by: string, seen: Seen): void {
    for (const { nodeId } of this.#fleet.agents) {
      const shown = seen.get(nodeId);
      if (shown === undefined) throw new Error(`${this.#nameOf(nodeId)} is not at the ${by}`);
      this.#truth.see(by, nodeId, shown, Date.now());
    }
  }

  /** For each node newly shown as down, verifies that its witnesses exist and were running. */
  async #examine(seen: Seen): Promise<void> {
    for (const [nodeId, state] of seen) {
      if (state === 'down') await this.#ask(nodeId);
      else this.#examined.delete(nodeId);
    }
  }

  /** A witness may just have retracted its claim, in which case the next poll differs. */
  async #ask(nodeId: string): Promise<void> {
    const times = (this.#examined.get(nodeId) ?? 0) + 1;
    if (times > EXAMINED_MAX) return;
    const evidence = await this.#onlookers.evidence(nodeId);
    const isSaid = evidence.heldBy.length > 0;
    this.#examined.set(nodeId, isSaid ? EXAMINED_MAX : times);
    if (isSaid || times === EXAMINED_MAX) this.#judge(evidence);
  }

  #judge({ nodeId, heldBy }: MembershipEvidence): void {
    if (heldBy.length === 0) {
      this.withoutWitness += 1;
      this.#say(`${this.#nameOf(nodeId)} is down, and nobody says so`);
    }
    const reporters = heldBy.flatMap(({ accusations }) =>
      accusations.map(({ accuser, atMs }) => ({ id: accuser, atMs })),
    );
    const witnesses = heldBy.map((witness) => ({ id: witness.nodeId, atMs: witness.toldMs }));
    for (const { id, atMs } of [...witnesses, ...reporters]) {
      if (id !== nodeId && this.#wasThere(id, atMs)) continue;
      this.falseWitnesses += 1;
      this.#say(`${this.#nameOf(id)} was no witness of ${this.#nameOf(nodeId)}`);
    }
  }

  #wasThere(id: string, atMs: number): boolean {
    if (!this.#fleet.agents.some(({ nodeId }) => nodeId === id)) return false;
    const [fromMs, toMs] = [atMs - SLACK_MS, atMs + SLACK_MS];
    return (['up', 'unheard', 'isolated', 'returning'] as const).some((one) =>
      this.#truth.was(id, one, fromMs, toMs),
    );
  }

  #nameOf(id: string): string {
    return this.#fleet.agents.find(({ nodeId }) => nodeId === id)?.name ?? id;
  }

  #words({ node, by, shown, condition, ms }: Lie): string {
    return `the ${by} called ${this.#nameOf(node)} ${shown} for ${seconds(ms)} s, which was ${condition}`;
  }
}

function seconds(ms: number): string {
  return (ms / 1_000).toFixed(1);
}

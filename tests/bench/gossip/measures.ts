import { setTimeout as sleep } from 'node:timers/promises';
import { type Random, seededRandom } from '@/common/base/random';
import { memoryBytes, runSeconds } from '../process-meter';
import type { Kind, Member } from './fleet';
import { type Sent, sent } from './sent';
import { awaited, Sightings } from './sightings';

/** After this timeout, a miss is reported and the next measurement starts. */
const LONG_MS = 20_000;
/**
 * Serf recovers gossip lost in a join storm through push/pull, once a minute above 32 members. This
 * allows three rounds.
 */
const FULL_VIEW_MS_MAX = 180_000;
/** Concurrent process starts; more would only contend. */
const STARTED_AT_ONCE = 10;
/** Time for compilation and garbage collection to settle after startup. */
const SETTLED_MS = 10_000;
const REST_MS = 15_000;
const PAUSES_MS = 30_000;
/** Duration of an agent pause. */
const PAUSE_MS = { min: 2_000, max: 8_000 };

export interface Rounds {
  readonly events: number;
  readonly kills: number;
}

interface Awaited {
  readonly what: 'event' | 'died' | 'joined' | 'left';
  readonly whom: string;
  readonly observers: ReadonlySet<string>;
  readonly sinceMs: number;
}

export type Figures = Record<string, number[]>;

export interface Measured {
  readonly figures: Figures;
  /** Number of timeouts. */
  readonly misses: number;
}

/**
 * Runs all measurements for one implementation and cluster size.
 * @param say receives progress and timeouts
 */
export async function measure(
  kind: Kind,
  count: number,
  rounds: Rounds,
  say: (line: string) => void,
): Promise<Measured> {
  const run = new Run(kind, say);
  try {
    await run.start(count);
    await run.joinStorm();
    const settledMs = performance.now() + SETTLED_MS;
    for (let round = 0; round < rounds.events; round++) await run.event(`e${round}`);
    await sleep(Math.max(0, settledMs - performance.now()));
    await run.rest();
    await run.leave();
    for (let round = 0; round < rounds.kills; round++) await run.kill();
    await run.pauses();
  } finally {
    for (const { child } of run.members) child.kill('SIGKILL');
  }
  return run;
}

class Run implements Measured {
  readonly #kind: Kind;
  readonly #say: (line: string) => void;
  readonly #sightings = new Sightings();
  readonly #random: Random = seededRandom(1);
  readonly members: Member[] = [];
  readonly figures: Figures = {};
  misses = 0;

  constructor(kind: Kind, say: (line: string) => void) {
    this.#kind = kind;
    this.#say = say;
  }

  async start(count: number): Promise<void> {
    while (this.members.length < count) {
      const first = this.members.length;
      const length = Math.min(STARTED_AT_ONCE, count - first);
      const batch = Array.from({ length }, (_, at) =>
        this.#kind.start(first + at, this.#sightings),
      );
      this.members.push(...(await Promise.all(batch)));
    }
    this.#say(`${count} are up`);
  }

  async joinStorm(): Promise<void> {
    const startedMs = performance.now();
    for (const member of this.members.slice(1)) member.join(0);
    const names = this.members.map(({ name }) => name);
    const fullMs = await awaited(() => this.#sightings.fullViewMs(names), FULL_VIEW_MS_MAX);
    if (fullMs === undefined)
      this.#miss(`not all know all ${FULL_VIEW_MS_MAX / 1_000} s after they joined`);
    this.#note('join storm to full view, s', fullMs, startedMs);
  }

  async event(word: string): Promise<void> {
    const startedMs = performance.now();
    this.#one().tell(word);
    await this.#all('event to all, s', {
      what: 'event',
      whom: word,
      observers: this.#names(),
      sinceMs: startedMs,
    });
    await sleep(300);
  }

  async rest(): Promise<void> {
    const pids = this.members.map(({ child }) => child.pid ?? 0);
    const cpu = () => pids.map(runSeconds);
    const sentBefore = sent();
    const before = cpu();
    const startedMs = performance.now();
    await sleep(REST_MS);
    const seconds = (performance.now() - startedMs) / 1_000;
    const spent = cpu().map((after, index) => after - (before[index] ?? 0));
    const sentAfter = sent();
    const rate = (of: keyof Sent) =>
      (sentAfter[of] - sentBefore[of]) / seconds / this.members.length;
    this.#add('at rest: CPU seconds a minute', ...spent.map((value) => (value / seconds) * 60));
    this.#add('at rest: memory, MB', ...pids.map((pid) => memoryBytes(pid).rss / 1e6));
    this.#add('at rest: datagrams a second, each', rate('datagrams'));
    this.#add('at rest: payload sent, bytes a second, each', rate('payloadBytes'));
  }

  async kill(): Promise<void> {
    const index = 1 + Math.floor(this.#random.next() * (this.members.length - 1));
    const victim = this.members[index];
    if (victim === undefined) return;
    const others = this.#names(victim);
    const startedMs = performance.now();
    victim.child.kill('SIGKILL');
    const times = await this.#all('kill -9 known by all, s', {
      what: 'died',
      whom: victim.name,
      observers: others,
      sinceMs: startedMs,
    });
    this.#note('kill -9 known by the first, s', times[0], startedMs);
    const again = await this.#kind.start(index, this.#sightings);
    this.members[index] = again;
    const joinedMs = performance.now();
    again.join(0);
    await this.#all('one join known by all, s', {
      what: 'joined',
      whom: again.name,
      observers: others,
      sinceMs: joinedMs,
    });
    await sleep(1_000);
  }

  async leave(): Promise<void> {
    const leaver = this.members.pop();
    if (leaver === undefined) return;
    const startedMs = performance.now();
    leaver.leave();
    await this.#all('leave known by all, s', {
      what: 'left',
      whom: leaver.name,
      observers: this.#names(),
      sinceMs: startedMs,
    });
    leaver.child.kill('SIGKILL');
    await sleep(1_000);
  }

  /** Repeatedly pauses a quarter of the agents and counts the healthy ones declared dead. */
  async pauses(): Promise<void> {
    const ill = this.members.slice(0, Math.ceil(this.members.length / 4));
    const names = new Set(ill.map(({ name }) => name));
    const startedMs = performance.now();
    const isOver = () => performance.now() - startedMs > PAUSES_MS - PAUSE_MS.max;
    const spread = () => PAUSE_MS.min + this.#random.next() * (PAUSE_MS.max - PAUSE_MS.min);
    await Promise.all(
      ill.map(async ({ child }) => {
        while (!isOver()) {
          child.kill('SIGSTOP');
          await sleep(spread());
          child.kill('SIGCONT');
          await sleep(spread() / 4);
        }
      }),
    );
    const isHealthy = (whom: string) => !names.has(whom);
    const minutes = (performance.now() - startedMs) / 60_000;
    const rate = (what: 'suspected' | 'died') =>
      this.#sightings.count(what, startedMs, isHealthy) / minutes;
    this.#add('a quarter paused: false suspicions a minute', rate('suspected'));
    this.#add('a quarter paused: false deaths a minute', rate('died'));
  }

  async #all(figure: string, awaitedFor: Awaited): Promise<number[]> {
    const { what, whom, observers, sinceMs } = awaitedFor;
    const times = () => this.#sightings.times(what, whom, observers, sinceMs);
    const all = () => (times().length >= observers.size ? times() : undefined);
    const known = await awaited(all, LONG_MS);
    if (known === undefined) {
      const count = `${times().length} of ${observers.size}`;
      this.#miss(`${whom} ${what}: ${count} said so within ${LONG_MS / 1_000} s`);
    }
    this.#note(figure, known?.at(-1), sinceMs);
    return known ?? times();
  }

  #miss(sentence: string): void {
    this.misses += 1;
    this.#say(`missed: ${sentence}`);
  }

  #note(figure: string, atMs: number | undefined, sinceMs: number): void {
    this.#add(figure, atMs === undefined ? Number.POSITIVE_INFINITY : (atMs - sinceMs) / 1_000);
  }

  #add(figure: string, ...values: number[]): void {
    const middle = [...values].sort((one, other) => one - other)[values.length >> 1] ?? 0;
    this.#say(`${figure}: ${middle.toFixed(3)}`);
    this.figures[figure] = [...(this.figures[figure] ?? []), ...values];
  }

  #one(): Member {
    const member = this.members[Math.floor(this.#random.next() * this.members.length)];
    if (member === undefined) throw new Error('There is nobody left.');
    return member;
  }

  #names(without?: Member): Set<string> {
    return new Set(this.members.filter((member) => member !== without).map(({ name }) => name));
  }
}

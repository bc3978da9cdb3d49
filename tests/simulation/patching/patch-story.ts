import { AppError } from '@/common/base/errors';
import { type Random, seededRandom } from '@/common/base/random';
import { type PatchRunView, patchPlan, type StoredHostRow } from '@/common/patching/patch-run';
import { patchRunProblems } from '@/server/patching/patch-problems';
import { PatchWorld, TICK_MS } from './patch-world';
import type { Disruption, HostTraits, SimulatedHost } from './simulated-host';

/** From the last lost message or restart until a needed host is in the load balancer. */
const REACTION_MS = 45_000;
/** After a server start, an agent that does not respond may still reconnect. */
const RECONNECT_MS = 120_000;
/** Every phase of one turn, with its timeouts. */
const DRAINED_MS_MAX = 300_000;
const TICKS = { faults: 60, quiet: 70, repair: 250 };
const BY = { user: { id: 'ada', name: 'Ada' } } as never;

/** The moments of a turn at which a fault matters most. */
const MOMENTS = {
  drained: (host) => !host.isListed && !host.isBusy,
  installing: (host) => !host.isListed && host.isBusy,
  installed: (host) => !host.isListed && (host.needsReboot || host.isStale),
  rejoined: (host) => host.isListed && !host.isDraining && Boolean(host.turn?.baseline),
} satisfies Record<string, (host: SimulatedHost) => boolean>;

type Beat = readonly [moment: keyof typeof MOMENTS, fault: string];

/** Sequences that random faults rarely produce. Random ones are added to them. */
const PLOTS: readonly (readonly Beat[])[] = [
  [],
  [],
  [['drained', 'cancel']],
  [['installed', 'cancel']],
  [['drained', 'fleet pause changes']],
  [['installing', 'all peers go down']],
  [
    ['installing', 'services of all peers fail'],
    ['rejoined', 'services recover'],
  ],
  [
    ['installing', 'services of all peers fail'],
    ['rejoined', 'degrades'],
    ['rejoined', 'services recover'],
  ],
  [
    ['installing', 'fleet pause changes'],
    ['rejoined', 'degrades'],
    ['rejoined', 'fleet pause ends'],
  ],
  [
    ['installing', 'fleet pause changes'],
    ['rejoined', 'cancel'],
  ],
];

export type Invariant =
  | 'held out'
  | 'changed after a cancel'
  | 'changed during a pause'
  | 'changed in service'
  | 'changed without maintenance'
  | 'drained without an alert'
  | 'drained while it waits'
  | 'baseline lost'
  | 'falsely complete'
  | 'never ends'
  | 'exception';

export interface Outcome {
  /** The first violation of each invariant. */
  readonly violations: ReadonlyMap<Invariant, string>;
  /** The situations that occurred. */
  readonly seen: ReadonlySet<string>;
  readonly trace: readonly string[];
}

/** One run: first under faults, then left alone, then repaired by an operator until it ends. */
export function playPatchStory(seed: number): Promise<Outcome> {
  return new PatchStory(seed).play();
}

class PatchStory {
  readonly #random: Random;
  readonly #world: PatchWorld;
  readonly #violations = new Map<Invariant, string>();
  readonly #seen = new Set<string>();
  readonly #trace: string[] = [];
  /** When a condition of a host began, by both names. */
  readonly #sinceMs = new Map<string, number>();
  /** Hosts that a cancel has stopped, unless an operator has retried them since. */
  readonly #cancelled = new Set<SimulatedHost>();
  /** What forbade a change when each host's last step was sent. */
  readonly #forbidden = new Map<SimulatedHost, Invariant | undefined>();
  /** Hosts that were worse than before their turn when they were last changed. */
  readonly #worse = new Set<SimulatedHost>();
  /** At each host's first change. */
  readonly #wasDegraded = new Map<SimulatedHost, boolean>();
  readonly #plot: Beat[];
  #isActing = false;

  constructor(seed: number) {
    this.#random = seededRandom(Math.imul(seed, 0x9e3779b1));
    const roles = this.#pick([
      [['web'], ['web']],
      [['web'], ['web'], ['web']],
      [['web'], ['web'], ['web'], []],
      [['web'], ['web', 'db'], ['db']],
      [['web'], ['web'], ['db'], ['db']],
    ]);
    this.#world = new PatchWorld(
      roles.map((own, at) => this.#traits(`h${at}`, own)),
      this.#random,
    );
    this.#plot = [...this.#pick(PLOTS)];
    this.#world.onSend = (host) => {
      const pause = this.#world.isPaused ? 'changed during a pause' : undefined;
      this.#forbidden.set(host, this.#cancelled.has(host) ? 'changed after a cancel' : pause);
    };
    for (const host of this.#world.hosts)
      host.onDisruption = (kind) => this.#checkChange(host, kind);
  }

  async play(): Promise<Outcome> {
    const world = this.#world;
    world.clock.freeze(RECONNECT_MS);
    await world.service.start(this.#plan(), BY);
    const rate = this.#pick([0, 0.002, 0.01, 0.05]);
    world.loss = this.#pick([0, 0, 0.02, 0.1]);
    world.interrupt = async () => {
      if (this.#isActing) return;
      const isDue = this.#plot.length > 0 && this.#isPlotDue();
      if (isDue || this.#chance(rate))
        await this.#act(() => this.#fault(isDue ? this.#plot.shift()?.[1] : undefined));
    };
    await this.#run(this.#pick([25, TICKS.faults]), world.interrupt);
    Object.assign(world, { loss: 0, interrupt: async () => undefined });
    await this.#run(TICKS.quiet, world.interrupt);
    const isOver = await this.#run(TICKS.repair, () => this.#act(() => this.#repair()));
    if (!isOver) this.#violate('never ends', 'after the repair');
    this.#checkResult(await world.service.get(1));
    for (const error of world.errors) this.#violate('exception', error);
    return { violations: this.#violations, seen: this.#seen, trace: this.#trace };
  }

  #traits(name: string, roles: readonly string[]): HostTraits {
    return {
      ...{ name, roles, isOld: this.#chance(0.2), jobTicks: this.#pick([1, 2, 6, 10]) },
      update: this.#pick(['none', 'plain', 'library', 'kernel', 'kernel']),
      ...{ isStale: this.#chance(0.1), isHeld: this.#chance(0.04) },
      fault: this.#chance(0.15)
        ? this.#pick(['fails', 'hangs', 'stops-service', 'degrades'])
        : 'none',
    };
  }

  #plan() {
    return patchPlan.parse({
      ...{ targets: '*', updates: { kind: 'all' }, parallel: this.#pick([1, 2]) },
      reboot: this.#pick(['if-needed', 'if-needed', 'if-needed', 'always', 'never']),
      ...(this.#chance(0.1) && { restart: 'never' }),
      ...{ drainMs: this.#pick([0, 10_000]), holdMs: this.#pick([1_000, 15_000, 60_000]) },
      ...{ timeoutMs: this.#pick([30_000, 80_000]), installTimeoutMs: 60_000 },
    });
  }

  /** @returns whether the run is over and has left nothing behind */
  async #run(ticks: number, before: () => Promise<void>): Promise<boolean> {
    const { data, hosts, silences } = this.#world;
    for (let tick = 0; tick < ticks; tick++) {
      await before();
      await this.#world.tick();
      await this.#checkHosts(await this.#world.service.get(1));
      const isClean =
        hosts.every((host) => host.isListed && !host.isDraining) &&
        ![...silences.values()].includes(true);
      if (isClean && (await data.findOpenRuns(undefined as never)).length === 0) return true;
    }
    return false;
  }

  /** The service refuses actions that do not fit the run's state. */
  async #act(action: () => Promise<unknown>): Promise<void> {
    this.#isActing = true;
    await action().catch((error) => {
      if (!AppError.is(error)) throw error;
    });
    this.#isActing = false;
  }

  #isPlotDue(): boolean {
    const [[moment]] = this.#plot;
    return this.#world.hosts.some(MOMENTS[moment]) && this.#chance(0.25);
  }

  /** @param planned a fault of the plot, which affects the host whose turn it is */
  async #fault(planned?: string): Promise<void> {
    const world = this.#world;
    const inTurn = planned && world.hosts.find(({ turn }) => turn?.baseline);
    const host = inTurn || this.#pick(world.hosts);
    const { name } = host.traits;
    const peers = world.hosts.filter(({ turn }) => !turn?.baseline);
    const faults: Record<string, () => unknown> = {
      'service fails': () => Object.assign(host, { isServiceUp: false }),
      'services of all peers fail': () =>
        peers.map((one) => Object.assign(one, { isServiceUp: false })),
      'all peers go down': () => peers.map((one) => one.goDown(this.#pick([8, 60]))),
      'services recover': () => world.hosts.map((one) => Object.assign(one, { isServiceUp: true })),
      'goes down': () => host.goDown(this.#pick([2, 10, 40])),
      degrades: () => Object.assign(host, { isDegraded: true }),
      'agent restarts': () => host.restartAgent(this.#pick([0, 1, 4])),
      'server restarts': () => world.restartServer(),
      'fleet pause changes': () => this.#pause(!world.isPaused),
      'fleet pause ends': () => this.#pause(false),
      'host pause changes': () => Object.assign(host, { isPaused: !host.isPaused }),
      cancel: () => this.#cancel(),
      resume: () => world.service.resume(1, BY),
      retry: () => this.#retry(host),
      release: () => world.service.release(1, name, BY),
    };
    const fault = planned ?? this.#pick(Object.keys(faults));
    this.#log(`${name}: ${fault}`);
    await faults[fault]();
  }

  /** Agents learn of a pause later than the server, so only some of them follow it. */
  #pause(isPaused: boolean): void {
    this.#world.isPaused = isPaused;
    for (const host of this.#world.hosts) host.isPaused = isPaused && this.#chance(0.5);
  }

  async #cancel(): Promise<void> {
    await this.#world.service.cancel(1, BY);
    for (const host of this.#world.hosts) this.#cancelled.add(host);
  }

  async #retry(host: SimulatedHost): Promise<void> {
    await this.#world.service.retry(1, host.traits.name, BY);
    this.#cancelled.delete(host);
    this.#worse.delete(host);
  }

  async #repair(): Promise<void> {
    const { service, hosts } = this.#world;
    this.#pause(false);
    const run = await service.get(1);
    const failed = run.hosts.find(({ state }) => state === 'failed');
    if (run.state !== 'stopped' && failed === undefined) return;
    this.#log('repair');
    for (const host of hosts)
      Object.assign(host, { isServiceUp: true, isDegraded: false, downTicks: 0 });
    this.#worse.clear();
    if (failed === undefined) return service.resume(1, BY);
    if (this.#chance(0.3)) return service.release(1, failed.name, BY);
    await this.#retry(hosts.find(({ traits }) => traits.name === failed.name));
  }

  #checkChange(host: SimulatedHost, kind: Disruption): void {
    const { name, isOld } = host.traits;
    const what = `${kind} of ${name}`;
    this.#log(what);
    this.#seen.add(kind);
    const forbidden = this.#forbidden.get(host);
    if (forbidden !== undefined) this.#violate(forbidden, what);
    if (host.isListed || !host.isDraining) this.#violate('changed in service', what);
    if (![...this.#world.silences].some(([id, isActive]) => isActive && id.endsWith(name)))
      this.#violate('changed without maintenance', what);
    if (!this.#wasDegraded.has(host)) this.#wasDegraded.set(host, host.isDegraded);
    if (host.isDegraded && !isOld && !this.#wasDegraded.get(host)) this.#worse.add(host);
  }

  async #checkHosts(run: PatchRunView): Promise<void> {
    const { hosts, data } = this.#world;
    const alerts = await patchRunProblems(data).list({ origin: '', known: new Map() } as never);
    const texts = hosts.map((host) => {
      const row = run.hosts.find(({ name }) => name === host.traits.name);
      this.#checkHost(host, row, run, alerts.length > 0 && row.state === 'failed');
      const flags = [
        host.isListed || 'unlisted',
        host.works || 'broken',
        host.isReachable || 'offline',
      ];
      return [row.state, row.serving, ...flags].filter((one) => typeof one === 'string').join(' ');
    });
    this.#log(`${run.state}: ${texts.join(' | ')}`);
  }

  #checkHost(host: SimulatedHost, row: StoredHostRow, run: PatchRunView, isAlerted: boolean): void {
    const { clock, disturbedMs, serverStartedMs, isPaused } = this.#world;
    const { name, state, serving, isRetrying } = row;
    const limit = (what: Invariant, is: boolean, limitMs: number, faultMs = disturbedMs) => {
      if (Math.min(this.#durationMs(`${name} ${what}`, is), clock.nowMs() - faultMs) > limitMs)
        this.#violate(what, `${name} is ${state}`);
    };
    if (serving) this.#seen.add(`${state} ${serving}`);
    const isOut = host.isReachable && !host.isListed;
    limit('held out', isOut && this.#isNeeded(host, state), REACTION_MS);
    limit('drained without an alert', isOut && !isAlerted, DRAINED_MS_MAX, serverStartedMs);
    const isHalted = isPaused || (run.state !== 'running' && !isRetrying);
    const isIdle = isOut && host.works && !host.isDegraded && !host.isBusy && state !== 'failed';
    limit('drained while it waits', isHalted && isIdle, REACTION_MS + run.plan.holdMs);
    if (state === 'updated' && this.#worse.has(host)) this.#violate('baseline lost', name);
  }

  /** An old agent can return only after verification, and not during a job. */
  #isNeeded(host: SimulatedHost, state: string): boolean {
    const { hosts, clock, serverStartedMs } = this.#world;
    const isStuck = host.isBusy || host.isDegraded || state === 'rebooting';
    if (!host.works || (host.traits.isOld && isStuck)) return false;
    const mayReconnect = clock.nowMs() - serverStartedMs < RECONNECT_MS;
    const serves = (peer: SimulatedHost) =>
      peer.isListed && (peer.works || (mayReconnect && !peer.isReachable));
    return host.traits.roles.some(
      (role) => !hosts.some((peer) => peer.traits.roles.includes(role) && serves(peer)),
    );
  }

  #checkResult(run: PatchRunView): void {
    const isComplete = run.state === 'done' && !run.isIncomplete && run.reason === '';
    this.#seen.add(isComplete ? 'complete' : `${run.state} incomplete`);
    for (const { hasUpdate, needsReboot, isStale, traits } of isComplete ? this.#world.hosts : []) {
      // The result of an old agent says that it could not check these.
      const isLeft = !traits.isOld && (isStale || traits.isHeld);
      if (hasUpdate || needsReboot || isLeft) this.#violate('falsely complete', traits.name);
    }
  }

  #durationMs(key: string, is: boolean): number {
    const nowMs = this.#world.clock.nowMs();
    if (!is) this.#sinceMs.delete(key);
    else if (!this.#sinceMs.has(key)) this.#sinceMs.set(key, nowMs);
    return nowMs - (this.#sinceMs.get(key) ?? nowMs);
  }

  #violate(invariant: Invariant, detail: string): void {
    if (this.#violations.has(invariant)) return;
    this.#violations.set(invariant, detail);
    this.#log(`VIOLATED ${invariant}: ${detail}`);
  }

  #log(text: string): void {
    if (!this.#trace.at(-1)?.endsWith(` ${text}`))
      this.#trace.push(`${this.#world.clock.nowMs() / TICK_MS} ${text}`);
  }

  #chance(probability: number): boolean {
    return this.#random.next() < probability;
  }

  #pick<const Item>(items: readonly Item[]): Item {
    return items[Math.floor(this.#random.next() * items.length)];
  }
}

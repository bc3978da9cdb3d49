import { join } from 'node:path';
import { z } from 'zod';
import type { Host } from '@/agent/collectors/host';
import type { Interruption, InterruptionGuard } from '@/agent/compliance/safeguards/interruption';
import { StoredState } from '@/agent/platform/stored-state';
import type { Monitoring } from '@/agent/runtime/monitoring';
import type { Clock } from '@/common/base/clock';
import { MINUTE_MS } from '@/common/base/duration';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { OutstandingStep } from '@/common/compliance/convergence';
import type { MemberView } from '@/common/fleet/member';
import type { RoleDescriptor } from '@/common/monitoring/role';
import type { HealthWatchDeps } from '../health-watch';
import { type Affected, findAffected } from './affected-services';
import type { DrainPeers } from './drain-peers';
import { hasClients } from './open-connections';
import { ReturnCheck } from './return-check';
import { type ServicePeers, serviceName, servicePeers } from './service-peers';

export interface ChangeDrainDeps extends Pick<HealthWatchDeps, 'runner'> {
  readonly clock: Clock;
  readonly log: Log;
  readonly host: Host;
  readonly directory: string;
  monitoring(): Monitoring;
  /** The other members; empty without gossip. */
  others(): readonly MemberView[];
  isDrainedByPatchRun(): boolean;
  onChange(): void;
}

const storedDrain = z.object({
  version: z.literal(1),
  drain: z
    .object({
      /** The rule that asked first. */
      step: z.object({ pack: z.string(), rules: z.string(), rule: z.string() }),
      /** The affected roles by ID, and whether the change stops each for good. */
      stops: z.record(z.string(), z.boolean()),
    })
    .nullable(),
});
type Drain = NonNullable<z.infer<typeof storedDrain>['drain']>;

/** In `ready` and `verifying`, interruptions may happen. */
type Phase = 'idle' | 'queued' | 'leaving' | 'ready' | 'verifying' | 'returning';

const POLL_MS = 250;
const QUEUE_POLL_MS = 1_000;
/** A drain is abandoned if its rule has stopped asking, as after a pause or a rollback. */
const UNWANTED_MS = 15_000;
/** The limit for generated files, and again for open connections. */
const LEAVE_MS_MAX = 30_000;
/** The default TTL of DNS records. A load balancer also needs a moment after its reload command. */
const CACHED_MS = 5_000;
/** After this, a failing service is excluded only by its health, and other members may change. */
const VERIFY_MS_MAX = 5 * MINUTE_MS;
/** Without progress among the other members. It ends before queued drift raises a warning. */
const QUEUE_MS_MAX = 8 * MINUTE_MS;

/**
 * Drains this host while rules interrupt its services. Rules never wait inside a pass, because the
 * drain of another member may need this host's generators.
 */
export class ChangeDrain implements InterruptionGuard {
  readonly #deps: ChangeDrainDeps;
  readonly #stored: StoredState<z.infer<typeof storedDrain>>;
  #peers: DrainPeers | undefined;
  #phase: Phase = 'idle';
  #drain: Drain | undefined;
  #isDraining: boolean;
  #askedMs = 0;
  /** Counts the admitted requests, so that each is followed by a new verification. */
  #admitted = 0;
  /** The admitted request after which the service is being checked. */
  #checked = -1;
  /** Set by `stop` and `release`. */
  #ending: 'stopped' | 'released' | undefined;

  constructor(deps: ChangeDrainDeps) {
    const { log, directory } = deps;
    this.#deps = deps;
    this.#stored = new StoredState({ log, path: join(directory, 'drain.json'), form: storedDrain });
    // Read before gossip starts, so that a host that exited during a change is verified first.
    this.#drain = this.#stored.read()?.drain ?? undefined;
    this.#isDraining = this.#drain !== undefined;
  }

  get isActive(): boolean {
    return this.#phase !== 'idle';
  }

  /** Whether the host is announced as drained. */
  get isDraining(): boolean {
    return this.#isDraining;
  }

  start(peers: DrainPeers): void {
    this.#peers = peers;
    if (this.#drain !== undefined) this.#begin(this.#drain, peers);
  }

  stop(): void {
    this.#ending = 'stopped';
  }

  /** Ends a drain without waiting for health. */
  release(): void {
    if (!this.#isDraining) return;
    this.#ending ??= 'released';
    this.#announce(false);
  }

  async isFailing(interruption: Interruption): Promise<boolean> {
    const { isDown, services } = await this.#affectedBy(interruption);
    return isDown || (services.length > 0 && services.every(({ health }) => health === 'failing'));
  }

  async request(interruptions: readonly Interruption[]): Promise<boolean> {
    const [first] = interruptions;
    const peers = this.#peers;
    if (first === undefined || peers === undefined || this.#ending === 'stopped') return true;
    const stops = await this.#findStops(interruptions, peers);
    if (Object.keys(stops).length === 0) return true;
    if (this.#phase === 'returning') return false;
    const { pack, rules, rule } = first;
    const step = this.#drain?.step ?? { pack, rules, rule };
    const drain = { step, stops: { ...this.#drain?.stops, ...stops } };
    if (this.#phase === 'idle') this.#begin(drain, peers);
    this.#drain = drain;
    this.#askedMs = this.#deps.clock.nowMs();
    if (!this.#isReady) return false;
    this.#admitted += 1;
    return true;
  }

  async ready(timeoutMs: number): Promise<void> {
    await this.#until(() => {
      this.#askedMs = this.#deps.clock.nowMs();
      return this.#isReady || !this.isActive;
    }, timeoutMs);
  }

  /** A host has not converged until its changed services are known to pass, or to fail. */
  outstanding(): readonly OutstandingStep[] {
    const isFailing = this.#roles().some(({ health }) => health === 'failing');
    if (this.#drain === undefined || !this.#isDraining || !this.#isReady || isFailing) return [];
    // A rollout probes the service only once the change is over.
    const code = this.#isChecking ? 'verifying' : 'pending';
    return [{ ...this.#drain.step, code, reason: 'drained until its service passes' }];
  }

  get #isChecking(): boolean {
    return this.#phase === 'verifying' && this.#checked === this.#admitted;
  }

  get #isReady(): boolean {
    return this.#phase === 'ready' || this.#phase === 'verifying';
  }

  #affectedBy(interruption: Interruption): Promise<Affected> {
    const { enforcement, roles } = this.#deps.monitoring();
    const { host } = this.#deps;
    return findAffected(interruption, {
      host,
      machine: enforcement.machine,
      services: roles.services(),
    });
  }

  /** The roles that need a drain. */
  async #findStops(all: readonly Interruption[], peers: DrainPeers): Promise<Drain['stops']> {
    const stops: Drain['stops'] = {};
    for (const interruption of new Map(all.map((one) => [one.unit, one])).values()) {
      const { isDown, services } = await this.#affectedBy(interruption);
      const replaceable = services.filter((role) => this.#isReplaceable(role, isDown));
      // Most detected services, such as sshd, have members that do not replace each other.
      const doubtful = replaceable.filter(
        ({ id, isDetected }) => isDetected && this.#drain?.stops[id] === undefined,
      );
      const isAnyListed = await peers.isListed(doubtful.map(serviceName));
      for (const role of replaceable)
        if (
          !doubtful.includes(role) ||
          (isAnyListed && (await peers.isListed([serviceName(role)])))
        )
          stops[role.id] = interruption.isStop;
    }
    return stops;
  }

  /** A failing member has no clients, and a lone one has no substitute. */
  #isReplaceable(role: RoleDescriptor, isDown: boolean): boolean {
    if (this.#drain?.stops[role.id] !== undefined && this.#isReady) return true;
    const { canTakeOver, isAnyDrained } = this.#peersOf(role);
    return !isDown && role.health === 'passing' && (canTakeOver || isAnyDrained);
  }

  #roles(): readonly RoleDescriptor[] {
    const { stops = {} } = this.#drain ?? {};
    return this.#deps
      .monitoring()
      .roles.services()
      .filter(({ id }) => id in stops);
  }

  #peersOf(role: RoleDescriptor): ServicePeers {
    return servicePeers(serviceName(role), this.#deps.others(), this.#deps.clock.wallMs());
  }

  #begin(drain: Drain, peers: DrainPeers): void {
    const { clock, log, isDrainedByPatchRun, onChange } = this.#deps;
    this.#drain = drain;
    this.#phase = 'queued';
    this.#askedMs = clock.nowMs();
    peers.joinQueue(this.#isDraining || isDrainedByPatchRun());
    void this.#run(peers)
      .catch((error: unknown) => log.error('a drain failed', { reason: messageOf(error) }))
      .then(() => {
        if (this.#ending === 'stopped') return;
        this.#announce(false);
        peers.leaveQueue();
        this.#drain = undefined;
        this.#ending = undefined;
        this.#phase = 'idle';
        onChange();
      });
  }

  async #run(peers: DrainPeers): Promise<void> {
    const isResumed = this.#isDraining;
    const admitted = this.#admitted;
    if (!isResumed && !(await this.#awaitTurn(peers))) return;
    this.#phase = 'leaving';
    if (isResumed || this.#roles().some((role) => this.#peersOf(role).canTakeOver))
      await this.#leave(peers);
    this.#enter('ready');
    await this.#until(async () => this.#admitted > admitted || (await this.#isUnwanted()));
    if (isResumed || this.#admitted > admitted) await this.#verify();
    if (this.#ending === 'stopped') return;
    this.#phase = 'returning';
    this.#announce(false);
    this.#ending = undefined;
    // The next member may leave only when the load balancers use this one again.
    if (!this.#deps.isDrainedByPatchRun()) await this.#sync(peers, false);
  }

  /** @returns false if the drain is no longer wanted */
  async #awaitTurn(peers: DrainPeers): Promise<boolean> {
    const { clock, log, isDrainedByPatchRun } = this.#deps;
    let progress = { ahead: '', atMs: clock.nowMs() };
    while (this.#ending === undefined && !(await this.#isUnwanted())) {
      const services = this.#roles().map((role) => this.#peersOf(role));
      const ahead = await peers.findAhead(services.flatMap(({ ids }) => ids));
      const mustWait = services.some(
        ({ ids, drainedMax, canTakeOver, isAnyDrained }) =>
          ids.filter((id) => ahead.includes(id)).length >= drainedMax ||
          (isAnyDrained && !canTakeOver),
      );
      if (!mustWait || isDrainedByPatchRun()) return true;
      if (ahead.join() !== progress.ahead) progress = { ahead: ahead.join(), atMs: clock.nowMs() };
      if (clock.nowMs() - progress.atMs >= QUEUE_MS_MAX) {
        log.warn('changing a service although other members are still drained');
        return true;
      }
      await this.#sleep(QUEUE_POLL_MS * Math.max(1, Math.min(5, ahead.length / 4)));
    }
    return false;
  }

  async #leave(peers: DrainPeers): Promise<void> {
    const { host } = this.#deps;
    this.#announce(true);
    await this.#sync(peers, true);
    await this.#until(() => false, CACHED_MS);
    const ports = this.#roles().flatMap(({ endpoints = [] }) => endpoints.map(({ port }) => port));
    await this.#until(async () => !(await hasClients(host, ports)), LEAVE_MS_MAX - CACHED_MS);
  }

  async #sync(peers: DrainPeers, isDraining: boolean): Promise<void> {
    const synced = new Set<string>();
    let reason: string | undefined;
    await this.#until(async () => {
      reason = await peers.sync(isDraining, synced);
      return reason === undefined;
    }, LEAVE_MS_MAX);
    if (reason !== undefined && this.#ending === undefined)
      this.#deps.log.warn('generated files have not confirmed a drain', { isDraining, reason });
  }

  /** Starts again after each further interruption, such as that of a rollback. */
  async #verify(): Promise<void> {
    const { clock, log, host, runner } = this.#deps;
    const monitoring = this.#deps.monitoring();
    this.#enter('verifying');
    for (let verified = -1; verified !== this.#admitted && this.#ending === undefined;) {
      verified = this.#admitted;
      await monitoring.enforcement.passes.settled();
      this.#checked = verified;
      this.#deps.onChange();
      const check = new ReturnCheck({ clock, host, runner, monitoring }, this.#drain?.stops ?? {});
      const isOver = async (): Promise<boolean> =>
        verified !== this.#admitted || (await check.hasPassed());
      if (!(await this.#until(isOver, VERIFY_MS_MAX)) && this.#ending === undefined)
        log.warn('ending a drain although the service has not passed since its change');
    }
  }

  /** A long pass keeps a waiting rule from asking. */
  async #isUnwanted(): Promise<boolean> {
    const { clock, monitoring } = this.#deps;
    const isLate = (): boolean => clock.nowMs() - this.#askedMs >= UNWANTED_MS;
    if (isLate()) await monitoring().enforcement.passes.settled();
    return isLate();
  }

  #enter(phase: Phase): void {
    this.#phase = phase;
    this.#deps.onChange();
  }

  #announce(isDraining: boolean): void {
    if (isDraining === this.#isDraining) return;
    const { log, onChange } = this.#deps;
    this.#stored.write({ version: 1, drain: (isDraining && this.#drain) || null });
    this.#isDraining = isDraining;
    log.info(isDraining ? 'drained for a change' : 'returned to service', this.#drain?.step);
    onChange();
  }

  /** @returns false after the timeout, or if the drain is ending */
  async #until(
    isDone: () => boolean | Promise<boolean>,
    timeoutMs = Number.POSITIVE_INFINITY,
  ): Promise<boolean> {
    const { clock } = this.#deps;
    const endMs = clock.nowMs() + timeoutMs;
    while (this.#ending === undefined && clock.nowMs() < endMs) {
      if (await isDone()) return true;
      await this.#sleep(POLL_MS);
    }
    return false;
  }

  #sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.#deps.clock.after(delayMs, resolve));
  }
}

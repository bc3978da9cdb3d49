import { join } from 'node:path';
import type { ResolvedGossipSettings } from '@/agent/config/gossip-settings';
import type { Cancel, Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import { type ClusterEvent, DEFAULT_ZONE, type MemberChange } from '@/common/fleet/member';
import type { ZonePlace } from '@/common/fleet/zone-tree';
import type { ZoneNodes } from '@/common/protocol/zone-config';
import { type ClusterStatus, GOSSIP_STARTING } from './cluster-api';
import { FormerAddresses, findOriginal } from './former-addresses';
import type { Gossip } from './gossip/gossip';
import { advertisedAddresses, type Interfaces, type Listening, listeningOf } from './listening';
import { LiveMembership } from './live-membership';
import type { LocalMetadata } from './local-metadata';
import type { RpcHandler } from './peer-rpc';
import type { Resolve } from './resolve-seeds';
import type { ClusterTransport, KeyFiles, OpenClusterTransport } from './wire';
import type { ZoneContact } from './zone-contact';

/** The cluster's network and disk dependencies. */
export interface GossipSeams {
  readonly openWire: OpenClusterTransport;
  readonly keys: KeyFiles;
  readonly interfaces: () => Interfaces;
  readonly resolve: Resolve;
}

export interface ClusterDeps extends GossipSeams {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly choice: ResolvedGossipSettings;
  /** The locally configured zone; empty for none. */
  readonly zone: string;
  /** `<data>/gossip`, created on demand. */
  readonly directory: string;
  readonly own: () => LocalMetadata;
}

/** Retry interval after a failed open: the port may become free, or a key may appear. */
const AGAIN_MS = 30_000;

const COMES_BACK = 'run "opsbro gossip join" or restart it to rejoin.';

type Status = Pick<ClusterStatus, 'state' | 'reason'>;

const NOT_STARTED: Status = { state: 'off', reason: 'Gossip has not started yet.' };
const RESTARTING: Status = { state: 'off', reason: 'Gossip is restarting.' };

/**
 * Runs gossip for the current zone and keys, and reopens it when they change. Failures become a
 * status and never stop the agent.
 */
export class Cluster {
  readonly #deps: ClusterDeps;
  readonly #changeListeners = new Set<(change: MemberChange) => void>();
  readonly #eventListeners = new Set<(event: ClusterEvent) => void>();
  readonly #rpcHandlers = new Map<string, RpcHandler>();
  #zone: string;
  /** The locally set zone, which overrides the server's; empty if unset. */
  #ownZone: string;
  #serverZone = DEFAULT_ZONE;
  #isLeaving = false;
  #isStarted = false;
  #isClone = false;
  #awaitsServerSeeds = false;
  #serverSeeds: readonly string[] = [];
  #zoneNodes: ZoneNodes | undefined;
  #revoked: ReadonlySet<string> = new Set();
  #places: () => readonly ZonePlace[] = () => [];
  #status = NOT_STARTED;
  #live: LiveMembership | undefined;
  /** Serialises operations, because each closes what the previous one opened. */
  #work: Promise<unknown> = Promise.resolve();
  #cancelAgain: Cancel | undefined;

  constructor(deps: ClusterDeps) {
    this.#deps = deps;
    this.#ownZone = deps.zone;
    this.#zone = deps.zone === '' ? DEFAULT_ZONE : deps.zone;
  }

  get zone(): string {
    return this.#zone;
  }

  /** Whether the zone is set locally, so that the server cannot change it. */
  get isZoneFixed(): boolean {
    return this.#ownZone !== '';
  }

  /** The zone last assigned by the server. The node may gossip in another. */
  get serverZone(): string {
    return this.#serverZone;
  }

  /** Undefined while this agent does not gossip. */
  get membership(): Gossip | undefined {
    return this.#live?.gossip;
  }

  get contact(): ZoneContact {
    const gap = (reason: string): ZoneContact => ({
      membersGap: reason,
      peersGap: reason,
      firstSyncGap: reason,
    });
    if (!this.#deps.choice.isEnabled) return gap('');
    if (this.#live === undefined) return gap('gossip is not running on this agent');
    return this.#awaitsServerSeeds && this.#live.gossip.members().length === 1
      ? gap("the server has not sent this node's zone yet")
      : this.#live.contact;
  }

  get wire(): ClusterTransport | undefined {
    return this.#live?.wire;
  }

  /** Whether traffic is encrypted with a zone key. */
  get isSealed(): boolean {
    return this.#live?.wire.isSealed ?? false;
  }

  /** Gossip is off, because another running host has this identity. */
  get isClone(): boolean {
    return this.#isClone;
  }

  get status(): Status {
    return this.#status;
  }

  get isStarting(): boolean {
    return this.#status === NOT_STARTED || this.#status === RESTARTING;
  }

  /** @throws {AppError} CONFLICT with the reason why gossip is off */
  requireGossip(): LiveMembership {
    if (this.#live !== undefined) return this.#live;
    const reasonCode = this.isStarting ? GOSSIP_STARTING : undefined;
    throw new AppError('CONFLICT', this.#status.reason, { reasonCode });
  }

  /** Resolves when no start, restart or stop is pending. */
  async idle(): Promise<void> {
    const pending = this.#work;
    await pending;
    if (pending !== this.#work) await this.idle();
  }

  /** Subscribes to member changes, across zone changes and gossip restarts. */
  onChange(listener: (change: MemberChange) => void): Cancel {
    this.#changeListeners.add(listener);
    return () => this.#changeListeners.delete(listener);
  }

  onEvent(listener: (event: ClusterEvent) => void): Cancel {
    this.#eventListeners.add(listener);
    return () => this.#eventListeners.delete(listener);
  }

  /** Handles peer requests of a topic, also after gossip restarts. */
  serve(topic: string, handler: RpcHandler): void {
    this.#rpcHandlers.set(topic, handler);
    this.wire?.rpc.serve(topic, handler);
  }

  start(): Promise<void> {
    this.#isStarted = true;
    return this.#then(() => this.#open());
  }

  /** Stops without broadcasting a leave, so peers detect a failure. */
  stop(): Promise<void> {
    this.#isStarted = false;
    return this.#then(() => this.#close({ state: 'off', reason: 'The agent is stopping.' }));
  }

  /** Call before `stop`, unless the host is shutting down. */
  async announceRestart(): Promise<void> {
    await this.#live?.announceRestart();
  }

  /** Broadcasts a leave, then stays silent until the next join or restart. */
  async leave(): Promise<void> {
    await this.#announceLeave(this.requireGossip());
    const reason = `This agent has left its cluster; ${COMES_BACK}`;
    await this.#then(() => this.#close({ state: 'left', reason }));
  }

  /** Sets the server-assigned zone. A locally set zone overrides it. */
  setServerZone(zone: string): void {
    this.#serverZone = zone === '' ? DEFAULT_ZONE : zone;
    if (this.#ownZone === '') void this.#moveTo(this.#serverZone);
  }

  /** Whether `setServerZone` would make running gossip leave its zone. */
  wouldLeaveFor(serverZone: string): boolean {
    return this.#live !== undefined && this.#ownZone === '' && serverZone !== this.#zone;
  }

  /**
   * Sets the zone locally.
   * @returns when gossip runs there or has failed
   */
  setZone(zone: string): Promise<void> {
    this.#ownZone = zone;
    return this.#moveTo(zone);
  }

  /** Until `setServerSeeds`, an agent without peers does not count as a single node. */
  expectServerSeeds(): void {
    this.#awaitsServerSeeds = true;
  }

  /** Sets seeds from the server, in addition to configured and remembered ones. */
  setServerSeeds(seeds: readonly string[], nodes: ZoneNodes = []): void {
    this.#zoneNodes = nodes;
    this.#awaitsServerSeeds = false;
    this.#serverSeeds = seeds;
    this.#live?.seed(this.#seeds());
  }

  /** Sets the nodes that the server has revoked or removed. They are no longer members. */
  setRevoked(ids: readonly string[]): void {
    this.#revoked = new Set(ids);
    this.#live?.gossip.setRevoked(this.#revoked);
  }

  isRevoked(id: string): boolean {
    return this.#revoked.has(id);
  }

  /** The zone hierarchy known to this agent. */
  get places(): readonly ZonePlace[] {
    return this.#places();
  }

  setPlaces(places: () => readonly ZonePlace[]): void {
    this.#places = places;
    this.placesChanged();
  }

  /** Call when the source given to `setPlaces` has changed. */
  placesChanged(): void {
    if (!this.#isMoving) this.#live?.placesChanged();
  }

  /**
   * Call when a key file is written or removed. After a missed rotation, gossip state is reset so
   * that data injected with the old key cannot spread under the new one.
   * @throws {AppError} INVALID for a damaged file
   */
  keysChanged(zone: string): void {
    // The leave must be sent with the old zone's key. Reopening then reads the new keys.
    if (this.#isMoving) return;
    const wire = this.#live?.wire;
    const isOpenedOtherwise = zone === this.#zone && wire?.isSealed !== this.#deps.keys.has(zone);
    if (!isOpenedOtherwise && wire?.reloadKeys() !== false) return;
    if (!isOpenedOtherwise) this.#deps.log.info('missed a key rotation', { zone });
    void this.#then(() => this.#reopen());
  }

  /** Call when this node's key has changed, to start using it. */
  identityChanged(): void {
    void this.#then(() => this.#reopen());
  }

  /** Call when this agent's metadata may have changed. */
  factsChanged(): void {
    this.#live?.factsChanged();
  }

  /** Reopens gossip for a join after a leave. */
  async ready(): Promise<LiveMembership> {
    if (this.#status.state === 'left' || this.#isClone) await this.start();
    return this.requireGossip();
  }

  /** Gossip still runs in the previous zone. */
  get #isMoving(): boolean {
    return this.#live !== undefined && this.#live.gossip.self.metadata.zone !== this.#zone;
  }

  async #moveTo(zone: string): Promise<void> {
    if (zone === this.#zone) return;
    this.#zone = zone;
    await this.#then(() => this.#reopen());
  }

  /** Leaves the old zone first, which would otherwise mark this member dead. */
  async #reopen(): Promise<void> {
    if (!this.#isStarted || this.#status.state === 'left') return;
    const live = this.#live;
    this.#status = RESTARTING;
    if (live !== undefined && this.#isMoving) await this.#announceLeave(live);
    await this.#close(this.#status);
    await this.#open();
  }

  async #open(): Promise<void> {
    this.#cancelAgain?.();
    if (this.#live !== undefined || !this.#isStarted) return;
    const { choice, keys, log } = this.#deps;
    if (!choice.isEnabled) {
      this.#status = { state: 'off', reason: 'Gossip is disabled: gossip.enabled is false.' };
      return;
    }
    try {
      await this.#startUnlessClone(await this.#openWire(listeningOf(choice, keys.has(this.#zone))));
    } catch (error) {
      const reason = messageOf(error);
      if (reason !== this.#status.reason) log.error('gossip cannot start', { reason });
      this.#status = { state: 'refused', reason };
      const { clock } = this.#deps;
      this.#cancelAgain = clock.after(AGAIN_MS, () => void this.#then(() => this.#open()));
    }
  }

  #announceLeave({ gossip }: LiveMembership): Promise<void> {
    this.#isLeaving = true;
    return new Promise((resolve) => gossip.leave(resolve));
  }

  async #openWire({ hosts, port, mayMove }: Listening): Promise<ClusterTransport> {
    const [host = '', ...others] = hosts;
    try {
      return await this.#deps.openWire({ zone: this.#zone, host, port, mayMove });
    } catch (error) {
      const isElsewhere = AppError.is(error) && error.code === 'UNREACHABLE' && others.length > 0;
      if (!isElsewhere) throw error;
      return this.#openWire({ hosts: others, port, mayMove });
    }
  }

  /** A clone must not send anything to its peers, because they would prefer its later start. */
  async #startUnlessClone(wire: ClusterTransport): Promise<void> {
    const { choice, interfaces, directory, log } = this.#deps;
    const former = new FormerAddresses(directory, log);
    const current = advertisedAddresses(choice, wire.address, interfaces());
    const original = await findOriginal(wire, former.otherThan(current));
    this.#isClone = false;
    if (original === undefined) return this.#use(wire, former);
    await wire.close();
    await this.#closeAsClone(` at ${original}`);
  }

  async #closeAsClone(place = ''): Promise<void> {
    const reason = `Another agent${place} has this identity. On a clone, stop the agent and run "opsbro agent rekey". If this host replaces the other, stop that one, then ${COMES_BACK}`;
    if (reason !== this.#status.reason) this.#deps.log.error('gossip cannot run', { reason });
    this.#isClone = true;
    await this.#close({ state: 'refused', reason });
    this.#openOnceSelected();
  }

  /** The server accepts only the host that an admin has selected. */
  #openOnceSelected(): void {
    this.#cancelAgain = this.#deps.clock.after(AGAIN_MS, () => {
      if (this.#deps.own().reachesServer) void this.#then(() => this.#open());
      else this.#openOnceSelected();
    });
  }

  #use(wire: ClusterTransport, formerAddresses: FormerAddresses): void {
    const { log, directory } = this.#deps;
    for (const [topic, handler] of this.#rpcHandlers) wire.rpc.serve(topic, handler);
    this.#live = new LiveMembership({
      ...this.#deps,
      wire,
      formerAddresses,
      zone: this.#zone,
      path: join(directory, 'members.json'),
      places: () => this.#places(),
      zoneNodes: () => this.#zoneNodes,
      onChange: (change) => {
        emit(this.#changeListeners, change);
        this.#closeIfEvicted();
        if (change.change === 'twice') void this.#then(() => this.#closeAsClone());
      },
      onEvent: (event) => emit(this.#eventListeners, event),
    });
    this.#live.gossip.setRevoked(this.#revoked);
    this.#status = { state: 'on', reason: '' };
    log.info('gossip started', { zone: this.#zone, address: wire.address, sealed: wire.isSealed });
    this.#live.start(this.#seeds());
  }

  /** Closes the transport after an eviction. Gossip has already stopped sending. */
  #closeIfEvicted(): void {
    if (this.#isLeaving || this.#live?.gossip.self.state !== 'left') return;
    const reason = `This agent was removed with the zone master key; ${COMES_BACK}`;
    void this.#then(() => this.#close({ state: 'left', reason }));
  }

  async #close(status: Status): Promise<void> {
    this.#cancelAgain?.();
    this.#isLeaving = false;
    const live = this.#live;
    this.#live = undefined;
    this.#status = status;
    await live?.stop();
  }

  #seeds(): readonly string[] {
    return [...this.#deps.choice.seeds, ...this.#serverSeeds];
  }

  #then(work: () => Promise<void>): Promise<void> {
    const done = this.#work.then(work);
    this.#work = done.catch((error) => {
      this.#deps.log.error('gossip failed', { reason: messageOf(error) });
    });
    return done;
  }
}

function emit<Event>(listeners: ReadonlySet<(event: Event) => void>, value: Event): void {
  for (const listener of listeners) listener(value);
}

import type { Cancel } from '@/common/base/clock';
import type { ClusterEvent, MemberChange, MemberView } from '@/common/fleet/member';
import type { ZonePlace } from '@/common/fleet/zone-tree';
import { isPresent } from './broadcast';
import type { GossipCounters } from './counters';
import { type Components, createComponents } from './create-protocol-components';
import { RANKS } from './dissemination';
import type { GossipDeps, MetadataFacts } from './gossip-deps';
import type { Joined, Membership, Pinged } from './membership';
import type { Broadcast } from './message';
import type { ProbeOutcome } from './probe';
import { STREAM_FAILURES } from './stream-failure';
import { WallAnchor } from './wall-anchor';

/** The maximum time spent broadcasting a leave. */
const LEAVE_MS_MAX = 2_000;
const LEAVE_STEP_MS = 50;

/** The SWIM protocol: zone membership and failure detection. */
export class Gossip implements Membership {
  readonly #deps: GossipDeps;
  readonly #parts: Components;
  readonly #anchor: WallAnchor;
  readonly #sinceMs: number;
  #isSilent = true;
  #isGone = false;

  constructor(deps: GossipDeps) {
    this.#deps = deps;
    this.#anchor = new WallAnchor(deps.clock);
    this.#sinceMs = deps.clock.wallMs();
    this.#parts = createComponents(deps, {
      onSilenced: () => this.stop(),
      onEvicted: () => this.#evicted(),
    });
    deps.transport.listen(this.#parts.post);
  }

  /** Contacts the seeds and remembered members, and starts probing. */
  start(): void {
    const { border, history, mail, memory, own, post, prober, rendezvous } = this.#parts;
    this.#isSilent = false;
    post.open();
    mail.open();
    mail.spread(own.broadcast, RANKS.own);
    prober.start();
    memory.start();
    rendezvous.start();
    border.start();
    history.onChange(() => memory.touch());
  }

  /** Stops without broadcasting a leave, so peers detect a failure. */
  stop(): void {
    if (this.#isSilent) return;
    this.#isSilent = true;
    const { border, failureDetector, mail, memory, own, post, prober, rendezvous } = this.#parts;
    post.close();
    mail.close();
    own.stop();
    prober.stop();
    rendezvous.stop();
    border.stop();
    failureDetector.stop();
    memory.stop();
  }

  /** Updates this member's metadata. Changing the zone requires a new `Gossip`. */
  setFacts(facts: MetadataFacts): void {
    this.#parts.own.setFacts(facts);
  }

  /** Updates the zone hierarchy. Newly visible members appear with their next broadcast. */
  setPlaces(places: readonly ZonePlace[]): void {
    const { border, horizon, remoteMembers } = this.#parts;
    horizon.setPlaces(places);
    remoteMembers.refreshVisibility();
    border.soon();
  }

  /** These members count as having left, are not listed and cannot return. */
  setRevoked(ids: ReadonlySet<string>): void {
    for (const member of this.#parts.learner.setRevoked(ids)) this.#parts.prober.end(member);
  }

  /** Sets the addresses contacted at startup, while isolated and periodically. */
  setSeeds(addresses: readonly string[]): void {
    this.#parts.rendezvous.setSeeds(addresses);
  }

  /**
   * Merges and spreads an externally signed broadcast, such as a `left` signed with the master key.
   * @returns whether it is valid and new
   */
  submit(broadcast: Broadcast): boolean {
    return this.#parts.learner.learn(broadcast) === 'new';
  }

  /** Delivers the order to leave to an evicted member. @param done receives whether it responded */
  pingEvicted(id: string, done: (responded: boolean) => void): void {
    const member = this.#parts.roster.get(id);
    if (member === undefined) done(false);
    else this.#parts.prober.pingEvicted(member, done);
  }

  /** Whether a neighbouring zone responds. Only relays know. */
  reaches(zone: string): boolean | undefined {
    return this.#parts.own.metadata.isRelay ? this.#parts.silent.isReachable(zone) : undefined;
  }

  /** The addresses with which a join has exchanged the member list. */
  get joined(): ReadonlySet<string> {
    return this.#parts.rendezvous.joined;
  }

  get counters(): GossipCounters {
    return this.#parts.counters;
  }

  get self(): MemberView {
    return {
      metadata: this.#parts.own.metadata,
      card: this.#parts.own.metadata,
      state: this.#isGone || this.#parts.own.left !== null ? 'left' : 'alive',
      sinceMs: this.#sinceMs,
      accusations: [],
      heardMs: null,
      roundTripMs: null,
    };
  }

  members(): readonly MemberView[] {
    const wallOf = (nowMs: number) => this.#anchor.wallOf(nowMs);
    const { learner, roster } = this.#parts;
    const others = [...roster.all()]
      .filter(({ id }) => !learner.isRevoked(id))
      .map((member) => member.view(wallOf));
    return [this.self, ...others].sort((a, b) => (a.metadata.id < b.metadata.id ? -1 : 1));
  }

  find(name: string): MemberView | undefined {
    if (name === this.self.metadata.id) return this.self;
    if (this.#parts.learner.isRevoked(name)) return undefined;
    const byId = this.#parts.roster.get(name);
    if (byId !== undefined) return byId.view((nowMs) => this.#anchor.wallOf(nowMs));
    const named = this.members().filter(
      ({ metadata }) => metadata.name === name || metadata.hostname === name,
    );
    const present = named.filter(({ state }) => isPresent(state));
    const [found, ...others] = present.length > 0 ? present : named;
    return others.length === 0 ? found : undefined;
  }

  digest(): string {
    return this.#parts.roster.digest();
  }

  join(address: string, done: (joined: Joined) => void): void {
    if (this.#isSilent) {
      done({ is: 'failed', reason: 'gossip has stopped' });
      return;
    }
    const { border, rendezvous } = this.#parts;
    const joined = () => {
      const members = this.members().filter(({ state }) => isPresent(state)).length;
      done({ is: 'joined', members });
    };
    rendezvous.join(address, (outcome) => {
      if (outcome.is === 'done') joined();
      // Trying another key would not fix a timeout.
      else if (outcome.reason === STREAM_FAILURES.timeout) done(outcome);
      else border.join(address, (isJoined) => (isJoined ? joined() : done(outcome)));
    });
  }

  leave(done: () => void): void {
    if (this.#isSilent) {
      done();
      return;
    }
    const { clock } = this.#deps;
    const { border, mail, own, prober, queue, rendezvous, roster } = this.#parts;
    prober.stop();
    rendezvous.stop();
    mail.spread(own.left ?? own.leave(), RANKS.own);
    const endMs = clock.nowMs() + LEAVE_MS_MAX;
    const step = (): void => {
      const isAnnounced = !queue.has(own.metadata.id) || roster.presentCount === 1;
      if (!(isAnnounced && border.isAnnounced) && clock.nowMs() < endMs) {
        clock.after(LEAVE_STEP_MS, step);
        return;
      }
      this.stop();
      done();
    };
    step();
  }

  ping(id: string, done: (answer: Pinged) => void): void {
    const { clock } = this.#deps;
    const { own, prober, roster } = this.#parts;
    const member = roster.get(id);
    const startMs = clock.nowMs();
    if (id === own.metadata.id) done({ is: 'alive', roundTripMs: 0 });
    else if (member === undefined) done({ is: 'silent', reason: 'member not found' });
    else if (roster.isRemote(member)) {
      const reason = `reported by members of zone ${member.broadcast.metadata.zone}`;
      done({ is: 'unasked', reason });
    } else prober.ask(member, (outcome) => done(pingedOf(outcome, clock.nowMs() - startMs)));
  }

  sendEvent(type: string, payload: string): ClusterEvent {
    const { events, mail } = this.#parts;
    const broadcast = events.create(type, payload);
    events.add(broadcast);
    mail.spread(broadcast);
    return broadcast.event;
  }

  events(): readonly ClusterEvent[] {
    return this.#parts.events.broadcast.map(({ event }) => event);
  }

  history(): readonly MemberChange[] {
    return this.#parts.history.changes;
  }

  onChange(listener: (change: MemberChange) => void): Cancel {
    return this.#parts.history.onChange(listener);
  }

  onEvent(listener: (event: ClusterEvent) => void): Cancel {
    return this.#parts.events.onEvent(listener);
  }

  #evicted(): void {
    // One message may carry the order twice.
    if (this.#isGone) return;
    const { history, own } = this.#parts;
    this.#isGone = true;
    history.add(own.metadata, 'left', 'alive → left: removed with the zone master key');
    this.#deps.log.warn('removed with the zone master key, gossip stopped until restart');
    this.stop();
  }
}

function pingedOf(outcome: ProbeOutcome | undefined, elapsedMs: number): Pinged {
  if (outcome === undefined) return { is: 'unasked', reason: 'last known state' };
  if (outcome.is === 'answered') {
    return { is: 'alive', roundTripMs: outcome.roundTripMs ?? elapsedMs };
  }
  const isRefused = outcome.failure === 'refused';
  const reason = isRefused ? 'the host responds, but its agent does not' : 'no response';
  return { is: 'silent', reason };
}

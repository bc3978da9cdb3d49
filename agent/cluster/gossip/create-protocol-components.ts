import { Awareness } from './awareness';
import { BroadcastMerger } from './broadcast-merger';
import { noCounts } from './counters';
import { CrossZoneExchange } from './cross-zone-exchange';
import { CrossZoneFilter } from './cross-zone-filter';
import { Dissemination } from './dissemination';
import { DuplicateIdentity } from './duplicate-identity';
import { EventLog } from './event-log';
import { Exchange } from './exchange';
import { FailureAnnouncer } from './failure-announcer';
import { FailureDetector } from './failure-detector';
import type { GossipDeps, Snapshot } from './gossip-deps';
import { History } from './history';
import { LocalMember } from './local-member';
import type { Member } from './member';
import type { Broadcast } from './message';
import { PacketReceiver } from './packet-receiver';
import { PacketSender } from './packet-sender';
import { Persistence } from './persistence';
import { Prober } from './prober';
import { RemoteMembers } from './remote-members';
import { Roster } from './roster';
import { SuspicionLimit } from './suspicion-limit';
import { SyncScheduler } from './sync-scheduler';
import { UnlistedMembers } from './unlisted-members';
import { UnreachableZones } from './unreachable-zones';
import { ZoneRelay } from './zone-relay';
import { ZoneVisibility } from './zone-visibility';

/** Events that force this member to stop. */
interface Ends {
  /** Another run has taken over its ID. */
  readonly onSilenced: () => void;
  /** It was evicted with the zone's master key. */
  readonly onEvicted: () => void;
}

export type Components = ReturnType<typeof createComponents>;

/** Wires the protocol components without sending anything or starting timers. */
export function createComponents(deps: GossipDeps, ends: Ends) {
  const snapshot = deps.store?.load();
  const basis = createBasis(deps, snapshot);
  const incarnation = (snapshot?.incarnation ?? -1) + 1;
  const own: LocalMember = new LocalMember(
    deps,
    { ...basis, onRaised: () => memory.touch() },
    incarnation,
  );
  const memory = new Persistence(deps, { ...basis, own });
  const callOn = (member: Member) => rendezvous.soon(member.address);
  const prober: Prober = new Prober(deps, {
    ...basis,
    onFailure: (member, outcome) => detector.suspect(member, outcome),
    onRevenant: callOn,
  });
  const probe = prober.probeAlso.bind(prober);
  const detector = new FailureDetector(deps, {
    ...basis,
    probe,
    onDeath: (member) => border.forwardDeath(member),
  });
  const duplicateIdentity = new DuplicateIdentity(deps, { ...basis, ...ends, own });
  const remoteMembers = new RemoteMembers(deps, basis);
  const learner = new BroadcastMerger(deps, {
    ...basis,
    ...ends,
    own,
    duplicateIdentity,
    failureDetector: detector,
    remoteMembers,
    onReturned: (member) => {
      callOn(member);
      prober.probeNext(member);
    },
    onMoved: (member) => prober.end(member),
  });
  const exchange = new Exchange(deps, {
    ...basis,
    own,
    learner,
    onDoubted: (member) => detector.verify(member),
    onRevived: (member) => prober.pingDead(member),
  });
  const rendezvous = new SyncScheduler(deps, { ...basis, own, exchange });
  const { border, ...abroad } = createBorder(deps, { ...basis, own, learner, remoteMembers });
  const post = new PacketReceiver(deps, {
    ...basis,
    ...abroad,
    border,
    own,
    prober,
    learner,
    exchange,
    onDiffering: (address) => rendezvous.soon(address),
  });
  memory.recall(snapshot);
  border.recall(snapshot?.members ?? []);
  const core = {
    own,
    memory,
    prober,
    failureDetector: detector,
    learner,
    exchange,
    rendezvous,
    post,
  };
  return { ...basis, ...core, border, remoteMembers, silent: abroad.silent };
}

/** Creates the cross-zone components. */
function createBorder(
  deps: GossipDeps,
  parts: ReturnType<typeof createBasis> & {
    readonly own: LocalMember;
    readonly learner: BroadcastMerger;
    readonly remoteMembers: RemoteMembers;
  },
) {
  const enqueue = (zone: string, broadcast: Broadcast) => border.enqueue(zone, broadcast);
  const crossing = new CrossZoneFilter(deps, { ...parts, enqueue });
  const silent = new UnreachableZones(deps, parts);
  const borderExchange = new CrossZoneExchange(deps, { ...parts, crossing, silent });
  const unlisted = new UnlistedMembers(deps, parts);
  const border: ZoneRelay = new ZoneRelay(deps, {
    ...parts,
    exchange: borderExchange,
    silent,
    unlisted,
  });
  parts.mail.follow(
    (broadcast) => border.forward(broadcast),
    (proof) => parts.learner.handleProof(proof),
  );
  return { border, borderExchange, crossing, silent };
}

function createBasis(deps: GossipDeps, snapshot: Snapshot | undefined) {
  const {
    clock,
    config,
    facts,
    places = [],
    roster = new Roster(deps.facts.zone),
    transport,
  } = deps;
  const counters = noCounts();
  const queue = new Dissemination(transport.broadcastBytesMax, (broadcast) =>
    transport.sizeOf(broadcast),
  );
  return {
    counters,
    roster,
    queue,
    mail: new PacketSender(deps, roster, queue, counters),
    awareness: new Awareness(config.awarenessMax),
    history: new History(snapshot?.history ?? [], () => clock.wallMs()),
    horizon: new ZoneVisibility(facts.zone, places),
    verdicts: new FailureAnnouncer(deps),
    events: new EventLog(deps),
    limit: new SuspicionLimit(),
  };
}

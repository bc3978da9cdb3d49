import { AccuserLimit } from './accuser-limit';
import { Awareness } from './awareness';
import { Border } from './border';
import { BorderExchange } from './border-exchange';
import { noCounts } from './counters';
import { Crossing } from './crossing';
import { Dissemination } from './dissemination';
import { EventLog } from './event-log';
import { Exchange } from './exchange';
import type { GossipDeps, Snapshot } from './gossip-deps';
import { History } from './history';
import { Horizon } from './horizon';
import { Judge } from './judge';
import { Learner } from './learner';
import { Mail } from './mail';
import type { Member } from './member';
import { Memory } from './memory';
import type { News } from './message';
import { Own } from './own';
import { Post } from './post';
import { Prober } from './prober';
import { Rendezvous } from './rendezvous';
import { Roster } from './roster';
import { SilentZones } from './silent-zones';
import { Strangers } from './strangers';
import { Twin } from './twin';
import { Unlisted } from './unlisted';
import { Verdicts } from './verdicts';

/** When this member has to fall silent. */
interface Ends {
  /** Another run goes on with its id. */
  readonly onSilenced: () => void;
  /** The zone's master key sent it away. */
  readonly onEvicted: () => void;
}

export type Parts = ReturnType<typeof createParts>;

/** The parts of the protocol, put together; nothing is sent, and no timer runs. */
export function createParts(deps: GossipDeps, ends: Ends) {
  const snapshot = deps.store?.load();
  const basis = createBasis(deps, snapshot);
  const incarnation = (snapshot?.incarnation ?? -1) + 1;
  const own: Own = new Own(deps, { ...basis, onRaised: () => memory.touch() }, incarnation);
  const memory = new Memory(deps, { ...basis, own });
  const callOn = (member: Member) => rendezvous.soon(member.address);
  const prober: Prober = new Prober(deps, {
    ...basis,
    onFailure: (member, outcome) => judge.accuse(member, outcome),
    onRevenant: callOn,
  });
  const probe = prober.probeAlso.bind(prober);
  const judge = new Judge(deps, { ...basis, probe, onBuried: (member) => border.buried(member) });
  const twin = new Twin(deps, { ...basis, ...ends, own });
  const strangers = new Strangers(deps, basis);
  const learner = new Learner(deps, {
    ...basis,
    ...ends,
    ...{ own, twin, judge, strangers },
    onReturned: (member) => {
      callOn(member);
      prober.welcome(member);
    },
    onMoved: (member) => prober.end(member),
  });
  const exchange = new Exchange(deps, {
    ...basis,
    own,
    learner,
    onDoubted: (member) => judge.verify(member),
    onRevived: (member) => prober.nudge(member),
  });
  const rendezvous = new Rendezvous(deps, { ...basis, own, exchange });
  const { border, ...abroad } = createBorder(deps, { ...basis, own, learner, strangers });
  const post = new Post(deps, {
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
  const core = { own, memory, prober, judge, learner, exchange, rendezvous, post };
  return { ...basis, ...core, border, strangers };
}

/** What this member has to do with other zones. */
function createBorder(
  deps: GossipDeps,
  parts: ReturnType<typeof createBasis> & {
    readonly own: Own;
    readonly learner: Learner;
    readonly strangers: Strangers;
  },
) {
  const tell = (zone: string, news: News) => border.tell(zone, news);
  const crossing = new Crossing(deps, { ...parts, tell });
  const silent = new SilentZones(deps, parts);
  const borderExchange = new BorderExchange(deps, { ...parts, crossing, silent });
  const unlisted = new Unlisted(deps, parts);
  const border: Border = new Border(deps, { ...parts, exchange: borderExchange, silent, unlisted });
  parts.mail.follow(
    (news) => border.told(news),
    (proof) => parts.learner.hearProof(proof),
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
  const queue = new Dissemination(transport.newsBytesMax, (news) => transport.sizeOf(news));
  return {
    counters,
    roster,
    queue,
    mail: new Mail(deps, roster, queue, counters),
    awareness: new Awareness(config.awarenessMax),
    history: new History(snapshot?.history ?? [], () => clock.wallMs()),
    horizon: new Horizon(facts.zone, places),
    verdicts: new Verdicts(deps),
    events: new EventLog(deps),
    limit: new AccuserLimit(),
  };
}

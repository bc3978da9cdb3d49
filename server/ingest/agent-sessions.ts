import { randomUUID } from 'node:crypto';
import type { CoveredAlert } from '@/common/alerting/engine/alert-settings';
import type { Clock } from '@/common/base/clock';
import { AppError } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { DesiredState } from '@/common/fleet/desired-state';
import type { TimelineKind } from '@/common/fleet/timeline';
import { skewText } from '@/common/monitoring/attention';
import type { Report } from '@/common/protocol/report';
import type { ServerIdentity } from '@/server/access/identity/server-identity';
import type { AgentAlerts } from '@/server/alerting/fallback/agent-alerts';
import type { AgentEnforcement } from '@/server/compliance/agent-enforcement';
import type { Database } from '@/server/db/database';
import { storableJson } from '@/server/fleet/nodes/node-facts';
import type { NodeStore } from '@/server/fleet/nodes/node-store';
import type { AgentZones } from '@/server/fleet/zones/agent-zones';
import type { SampleStore } from '@/server/metrics/storage/sample-store';
import { NOT_STORED, SERIES_PER_NODE_MAX } from '@/server/metrics/storage/series-index';
import type { AgentPacks } from '@/server/packs/agent-packs';
import type { AuditService } from '@/server/platform/audit/audit-service';
import type { Bus } from '@/server/platform/live/bus';
import type { RequestEndpoint } from '@/server/platform/requests/request-service';
import type { TimelineStore } from '@/server/platform/timeline/timeline-store';
import { type AgentClock, createAgentClock } from './agent-clock';
import type { AgentConnection } from './agent-connection';
import type { AgentPeer } from './agent-peer';
import { createAgentProofs } from './agent-proofs';
import { type AnnouncementQueue, createAnnouncementQueue } from './announcement-queue';
import { NotAdmittedError } from './checked-report';
import type { Committer } from './committer';
import type { NodeAdmitter } from './enrolment/admit-node';
import { createEnrolmentQueue } from './enrolment-queue';
import { createFirstSessionQueue, type FirstSessionQueue } from './first-session-queue';
import { createHandshakeQueue, type HandshakeQueue, NEW_NODE_PLACE_MS } from './handshake-queue';
import { createLiveSessions } from './live-sessions';
import { createSessionOpener } from './session-opener';
import { statusOf } from './session-store';
import { createSlotTable, type SlotTable } from './slot-table';
import { createTick, type Tick } from './tick';
import { createUnauthenticatedPool, type UnauthenticatedPool } from './unauthenticated-pool';
import { noVitals } from './vitals';

export interface AgentSessionsDeps {
  readonly database: Database;
  readonly identity: ServerIdentity;
  readonly admitter: NodeAdmitter;
  readonly retireNode: (nodeId: string, sessionId: string) => Promise<void>;
  readonly audit: AuditService;
  readonly entries: TimelineStore;
  readonly nodes: NodeStore;
  readonly requests: RequestEndpoint;
  readonly zones: AgentZones;
  readonly agentAlerts: AgentAlerts;
  readonly isFailureNotified: () => boolean;
  readonly coveredAlert: () => CoveredAlert | undefined;
  readonly packs: AgentPacks;
  readonly enforcement: AgentEnforcement;
  readonly samples: SampleStore;
  readonly committer: Committer;
  readonly bus: Bus;
  readonly clock: Clock;
  readonly log: Log;
}

export type AgentSessions = ReturnType<typeof createAgentSessions>;

/** Maximum epochs per connection: the current one and earlier backlogs. */
const EPOCHS_MAX = 64;
/** While more announcements than this are waiting, further agents are asked to connect later. */
const ANNOUNCEMENTS_WAITING_MAX = 8;

/** The server side of the agent link: authenticates agents and ingests their reports. */
export function createAgentSessions(deps: AgentSessionsDeps) {
  const tick = createTick(deps.clock);
  const { database } = deps;
  const statusesOf = (ids: readonly string[]) => statusOf(database, ids);
  const live = createLiveSessions({ ...deps, statuses: statusesOf });
  const unproven = createUnauthenticatedPool(deps.clock);
  const opener = createSessionOpener({ ...deps, tick, live });
  const announcements = createAnnouncementQueue((wanted) =>
    deps.samples.resolveAll(database, wanted),
  );
  const statementsWaiting = () => database.health().waiting;
  const isBehind = () =>
    announcements.waiting() > ANNOUNCEMENTS_WAITING_MAX || deps.committer.isBehind();
  const firstSessions = createFirstSessionQueue();
  const queues = {
    known: createHandshakeQueue(deps.clock, statementsWaiting, isBehind),
    new: createHandshakeQueue(
      deps.clock,
      statementsWaiting,
      () => firstSessions.isFull() || deps.committer.hasStartingBacklog() || isBehind(),
      NEW_NODE_PLACE_MS,
    ),
  };
  const enrolments = createEnrolmentQueue(deps.admitter);
  const parts = { ...deps, tick, live, unproven, opener, queues, firstSessions, announcements };
  return {
    connect: (peer: AgentPeer): AgentConnection =>
      createConnection({ ...parts, admitter: enrolments.forConnection() }, peer),
    stop: () => live.stop(),
  };
}

interface Parts extends AgentSessionsDeps {
  readonly tick: Tick;
  readonly live: ReturnType<typeof createLiveSessions>;
  readonly unproven: UnauthenticatedPool;
  readonly opener: ReturnType<typeof createSessionOpener>;
  readonly announcements: AnnouncementQueue;
  /** Separate, so that a joining fleet does not use up the retry slots of reconnecting nodes. */
  readonly queues: { readonly known: HandshakeQueue; readonly new: HandshakeQueue };
  readonly firstSessions: FirstSessionQueue;
}

function createConnection(deps: Parts, peer: AgentPeer): AgentConnection {
  const { opener, live, tick } = deps;
  const sessionId = randomUUID();
  const startedMs = tick.next();
  const waiting = deps.unproven.enter(peer);
  const proofs = createAgentProofs(deps.identity, peer, waiting.spoke);
  let nodeId = '';
  let currentEpoch = '';
  let agentClock = createAgentClock(deps.clock, 0);
  let isAsked = false;
  let isOver = false;

  function close(reason: string): void {
    isOver = true;
    peer.close(reason);
  }

  /** Rejects input after the session has ended, even if the socket is still open. */
  function member(): string {
    if (nodeId !== '' && !isOver) return nodeId;
    throw new AppError('BUSY', 'This session is closed; open another.');
  }

  return {
    challenge: (request) => proofs.challenge(request, deps.clock.wallMs()),

    enrol: (request) =>
      deps.admitter.admit(request, peer.address, (key) => proofs.checkEnrolment(request, key)),

    async open(proof) {
      proofs.checkSession(proof);
      const isNew = proof.ticket.length === 0;
      deps.queues[isNew ? 'new' : 'known'].enter();
      if (isAsked) throw new AppError('FORBIDDEN', 'Only one session is allowed per connection.');
      isAsked = true;
      const place = { sessionId, address: peer.address, startedMs, close };
      const open = () => opener.open(proof, place);
      const { opened, skewMsBefore } = await (isNew ? deps.firstSessions.run(open) : open());
      nodeId = opened.nodeId; // Set first, so that `end` finds it even if a later step fails.
      const skew = { beforeMs: skewMsBefore, nowMs: proof.clockSkewMs };
      await recordSkew(deps, opened.nodeId, skew);
      agentClock = createAgentClock(deps.clock, proof.clockSkewMs);
      waiting.leave();
      currentEpoch = proof.epoch;
      if (isOver) live.remove({ nodeId, sessionId });
      return opened;
    },

    isFailureNotified: deps.isFailureNotified,
    // Errors also reach clients that have not authenticated.
    coveredAlert: () => (nodeId !== '' ? deps.coveredAlert() : undefined),

    confirm: (ticket) => opener.confirm(member(), ticket),

    async changeKey(proof) {
      proofs.checkNewKey(proof, await opener.publicKeyOf(member()));
      await opener.changeKey(member(), proof);
    },

    retire: () => deps.retireNode(member(), sessionId),

    ...createIntake(deps, {
      member,
      epoch: () => currentEpoch,
      agentClock: () => agentClock,
      close,
    }),

    desired: (signal) => desiredOf(deps, member(), signal),

    end() {
      isOver = true;
      waiting.leave();
      if (nodeId !== '') live.remove({ nodeId, sessionId });
    },
  };
}

interface SessionState {
  member(): string;
  /** The epoch of the agent process that holds the session. */
  epoch(): string;
  agentClock(): AgentClock;
  close(reason: string): void;
}

/** Reports from, and requests to, an authenticated agent. */
function createIntake(
  deps: Parts,
  { member, epoch, agentClock, close }: SessionState,
): Pick<
  AgentConnection,
  | 'announce'
  | 'report'
  | 'zones'
  | 'confirmZones'
  | 'enrolledMembers'
  | 'requests'
  | 'answer'
  | 'alerts'
  | 'reportNotifications'
  | 'askAlerts'
  | 'packs'
  | 'packTexts'
  | 'reportAppliedPacks'
  | 'enforcement'
  | 'confirmSwitch'
> {
  const tables = new Map<string, SlotTable>();
  let isExcessRecorded = false;

  function tableOf(epoch: string): SlotTable {
    const known = tables.get(epoch);
    if (known !== undefined) return known;
    if (tables.size >= EPOCHS_MAX)
      throw new AppError('BUSY', 'Too many epochs on one connection; open another.');
    const table = createSlotTable();
    tables.set(epoch, table);
    return table;
  }

  return {
    zones: (self, signal) => deps.zones.follow(member(), self, signal),
    confirmZones: (taken) => deps.zones.confirm(member(), taken),
    enrolledMembers(group, signal) {
      // Throws without a session.
      member();
      return deps.zones.followMembers(group, signal);
    },
    requests: (signal) => deps.requests.follow(member(), signal),
    answer: (answer) => deps.requests.answer(member(), answer),
    alerts: (signal) => deps.agentAlerts.follow(member(), signal),
    reportNotifications: (reported) => deps.agentAlerts.recordNotifications(member(), reported),
    askAlerts: (request) => deps.agentAlerts.ask(member(), request),
    packs: (wanted, signal) => {
      return deps.packs.follow({ nodeId: member(), handsOn: wanted?.handsOn ?? false }, signal);
    },
    packTexts: (hashes) => deps.packs.texts(member(), hashes),
    reportAppliedPacks: (taken) => deps.packs.recordApplied(member(), taken),
    enforcement: (signal) => deps.enforcement.follow(member(), signal),
    confirmSwitch: (held) => deps.enforcement.confirm(member(), held),

    async announce({ epoch: run, series }) {
      const descriptions = series.map(({ slot: _slot, ...description }) => description);
      const ids = await deps.announcements.resolve({ nodeId: member(), descriptions });
      tableOf(run).announce(series, ids);
      if (isExcessRecorded || !ids.includes(NOT_STORED)) return;
      isExcessRecorded = true;
      await recordExcess(deps, member());
    },

    async report(received) {
      const nodeId = member();
      const storable = { ...received, facts: received.facts.map(storableFacts) };
      const report = agentClock().redated(storable);
      const vitals = noVitals();
      const table = tableOf(report.epoch);
      const frames = report.frames.map((frame) => table.translate(frame, vitals));
      const append = deps.samples.prepare(frames);
      const checked = { nodeId, report, currentEpoch: epoch(), append, vitals };
      await deps.committer.commit(checked).catch((error: unknown) => {
        if (error instanceof NotAdmittedError) close(error.message);
        throw error;
      });
      return { epoch: report.epoch, sequence: report.sequence };
    },
  };
}

async function* desiredOf(
  { nodes, bus }: AgentSessionsDeps,
  nodeId: string,
  signal: AbortSignal,
): AsyncIterable<DesiredState> {
  using edits = bus.follow('desired', signal, (event) => event.nodeId === nodeId, nodeId);
  const first = await nodes.desired(nodeId);
  if (first !== undefined) yield first;
  for await (const _ of edits) {
    const desired = await nodes.desired(nodeId);
    if (desired !== undefined) yield desired;
  }
}

function storableFacts({ collector, json }: Facts): Facts {
  if (json === '') return { collector, json };
  const stored = storableJson(json);
  if (stored !== undefined) return { collector, json: stored };
  throw new AppError('INVALID', `The facts of ${collector} are not JSON.`);
}

type Facts = Report['facts'][number];

/** Records the start and end of a node's clock skew on the timeline. */
async function recordSkew(
  deps: EntryDeps,
  nodeId: string,
  { beforeMs, nowMs }: { readonly beforeMs: number | null; readonly nowMs: number },
): Promise<void> {
  const before = skewText(beforeMs);
  const now = skewText(nowMs);
  if (before === now) return;
  await recordEntry(deps, { kind: 'node-clock', nodeId, text: now ?? 'clock is back in sync' });
}

/** Records on the timeline that a node exceeds its series limit. */
async function recordExcess(deps: EntryDeps, nodeId: string): Promise<void> {
  const text = `exceeds the limit of ${SERIES_PER_NODE_MAX} series per node or 2,000 bytes per series name, so some series are dropped: disable a collector, or drop a label with many or long values`;
  await recordEntry(deps, { kind: 'samples-lost', nodeId, text });
}

interface EntryDeps {
  readonly database: Database;
  readonly entries: TimelineStore;
  readonly bus: Bus;
  readonly clock: Clock;
}

/** Records and publishes a timeline entry about a node. */
async function recordEntry(
  { database, entries, bus, clock }: EntryDeps,
  noticed: { readonly kind: TimelineKind; readonly nodeId: string; readonly text: string },
): Promise<void> {
  const entry = { ...noticed, atMs: clock.wallMs(), actor: 'server' };
  const reported = await database.transaction((sql) => entries.add(sql, [entry]));
  for (const one of reported) bus.publish({ kind: 'timeline', entry: one });
}

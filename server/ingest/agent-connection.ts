import type { SavedAlerts } from '@/common/alerting/engine/alert-effects';
import type { DesiredState } from '@/common/fleet/desired-state';
import type { AgentResponse, RequestEnvelope } from '@/common/protocol/agent-request';
import type { EnforcementConfig, SignedSwitch } from '@/common/protocol/enforcement-config';
import type { Enrolled, EnrolmentRequest } from '@/common/protocol/enrolment';
import type { FallbackConfig } from '@/common/protocol/fallback-config';
import type { AgentAlertRequest } from '@/common/protocol/node-alerts';
import type {
  PackDeployments,
  PacksApplied,
  PacksWanted,
} from '@/common/protocol/pack-deployments';
import type { Acknowledgement, Announcement, Report } from '@/common/protocol/report';
import type {
  Challenge,
  ChallengeRequest,
  NewKeyProof,
  SessionOpened,
  SessionProof,
} from '@/common/protocol/session';
import type { GossipSelf, ZoneConfig, ZonesApplied } from '@/common/protocol/zone-config';

/**
 * One agent's socket, from its challenge to its end. Inputs are checked against their schema
 * already; nothing but `challenge`, `enrol` and `open` is called before `open` let the agent in.
 */
export interface AgentConnection {
  /**
   * Proves this server and says what the agent must sign; once for each connection.
   * @throws {AppError} INVALID for a protocol that is not spoken here
   */
  challenge(request: ChallengeRequest | undefined): Promise<Challenge>;

  /**
   * Lets a new node in, or says once more that it is. Does not open a session.
   * @throws {AppError} FORBIDDEN with what is wrong with the join string, or for asking before the
   * last answer; BUSY while many others join
   */
  enrol(request: EnrolmentRequest): Promise<Enrolled>;

  /**
   * @throws {AppError} `INVALID` for a protocol that is not spoken here, `UNAUTHENTICATED` for a
   * wrong signature or a key that is not enrolled, `FORBIDDEN` for a node that is shut out, `BUSY`
   * when it should come back later. The message is shown on the node as it is.
   */
  open(proof: SessionProof): Promise<SessionOpened>;

  /** The ticket of this session is stored; from here on the one before it is a copy's. */
  confirm(ticket: Uint8Array): Promise<void>;

  /**
   * Takes a new key of the node; both are good until the first session of the new one.
   * @throws {AppError} INVALID for a key that is another node's
   */
  changeKey(proof: NewKeyProof): Promise<void>;

  /** Takes the series of an epoch; announcing one again changes nothing. */
  announce(announcement: Announcement): Promise<void>;

  /**
   * Resolves after commit. A report that was there already is acknowledged again.
   * @throws {AppError} `INVALID` for a report that will never be taken: the agent gives it up and
   * counts it as lost. `BUSY` when it should be sent again later, on this connection.
   */
  report(report: Report): Promise<Acknowledgement>;

  /** The desired state as it is, then each later one, until `signal` ends it. */
  desired(signal: AbortSignal): AsyncIterable<DesiredState>;

  /** Streams the zone configuration until `signal` aborts. */
  zones(self: GossipSelf, signal: AbortSignal): AsyncIterable<ZoneConfig>;

  /** What the agent has of that. @throws {AppError} INVALID for a line that names no key */
  confirmZones(taken: ZonesApplied): Promise<void>;

  /** What the agent is asked from now on, until `signal` ends it. */
  questions(signal: AbortSignal): AsyncIterable<RequestEnvelope>;

  /** @throws {AppError} INVALID for an answer to what this node was not asked, or not any more */
  answer(answer: AgentResponse): void;

  /** Streams the fallback alerting configuration until `signal` aborts. */
  alerts(signal: AbortSignal): AsyncIterable<FallbackConfig>;

  /** Records the agent's fallback notifications. */
  alertsTold(reported: SavedAlerts): Promise<void>;

  /** A local alert request; see `AgentAlertRequest` for the responses. */
  askAlerts(request: AgentAlertRequest): Promise<unknown>;

  /** The packs that the server owns, now and whenever they change, until `signal` ends it. */
  packs(wanted: PacksWanted | undefined, signal: AbortSignal): AsyncIterable<PackDeployments>;

  /** Texts of their files, as many of the first as fit. @throws {AppError} FORBIDDEN for others */
  packTexts(hashes: readonly string[]): Promise<readonly string[]>;

  /** What the agent runs of them, and what it refused. */
  packsTaken(taken: PacksApplied): Promise<void>;

  /** The kill switch and the waivers, now and whenever they change, until `signal` ends it. */
  enforcement(signal: AbortSignal): AsyncIterable<EnforcementConfig>;

  /** The position of the switch that is in force on the node. */
  confirmSwitch(held: SignedSwitch): Promise<void>;

  /** The socket is gone. */
  end(): void;
}

import type { SavedAlerts } from '@/common/alerting/engine/alert-effects';
import type { CoveredAlert } from '@/common/alerting/engine/alert-settings';
import type { DesiredState } from '@/common/fleet/desired-state';
import type { AgentResponse, RequestEnvelope } from '@/common/protocol/agent-request';
import type { EnforcementConfig, SignedSwitch } from '@/common/protocol/enforcement-config';
import type { EnrolledList } from '@/common/protocol/enrolled-members';
import type { Enrolled, EnrolmentRequest } from '@/common/protocol/enrolment';
import type { FallbackConfig } from '@/common/protocol/fallback-config';
import type { AgentAlertRequest } from '@/common/protocol/node-alerts';
import type {
  PackDeployments,
  PackSubscription,
  PacksApplied,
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
 * An agent's connection, from challenge to close. Inputs are already validated. Only `challenge`,
 * `enrol` and `open` are called before `open` succeeds.
 */
export interface AgentConnection {
  /** Whether this server has notified of its own failure, so that no agent needs to. */
  isFailureNotified?(): boolean;
  /** The problem of a check that this notification has also reported. */
  coveredAlert?(): CoveredAlert | undefined;
  /**
   * Authenticates the server and returns the challenge to sign, once per connection.
   * @throws {AppError} INVALID for an unsupported protocol
   */
  challenge(request: ChallengeRequest | undefined): Promise<Challenge>;

  /**
   * Enrols a node idempotently, without opening a session.
   * @throws {AppError} FORBIDDEN for an invalid join string, with the reason, or for a concurrent
   *   request; BUSY while many others enrol
   */
  enrol(request: EnrolmentRequest): Promise<Enrolled>;

  /**
   * @throws {AppError} `INVALID` for an unsupported protocol, `UNAUTHENTICATED` for a bad signature
   *   or unenrolled key, `FORBIDDEN` for a blocked node, `BUSY` to retry later. The node displays
   *   the message verbatim.
   */
  open(proof: SessionProof): Promise<SessionOpened>;

  /** Confirms that the agent stored its ticket. From now on, the previous one indicates a clone. */
  confirm(ticket: Uint8Array): Promise<void>;

  /**
   * Accepts a new node key. Both keys are valid until the new one opens a session.
   * @throws {AppError} INVALID if the key belongs to another node
   */
  changeKey(proof: NewKeyProof): Promise<void>;

  /** Revokes the node, because its agent is being uninstalled. */
  retire(): Promise<void>;

  /** Registers an epoch's series. Idempotent. */
  announce(announcement: Announcement): Promise<void>;

  /**
   * Resolves after commit. Duplicates are acknowledged again.
   * @throws {AppError} `INVALID` for a permanent rejection, which the agent drops and counts as
   *   lost; `BUSY` to retry later on this connection
   */
  report(report: Report): Promise<Acknowledgement>;

  /** Streams the current desired state and its updates until `signal` aborts. */
  desired(signal: AbortSignal): AsyncIterable<DesiredState>;

  /** Streams the zone configuration until `signal` aborts. */
  zones(self: GossipSelf, signal: AbortSignal): AsyncIterable<ZoneConfig>;

  /**
   * Records the applied zone configuration.
   * @throws {AppError} INVALID for a malformed key entry
   */
  confirmZones(applied: ZonesApplied): Promise<void>;

  /** Streams the enrolled members of a group until `signal` aborts. */
  enrolledMembers(group: string, signal: AbortSignal): AsyncIterable<EnrolledList>;

  /** Streams new requests to the agent until `signal` aborts. */
  requests(signal: AbortSignal): AsyncIterable<RequestEnvelope>;

  /** @throws {AppError} INVALID unless the request is pending for this node */
  answer(answer: AgentResponse): void;

  /** Streams the fallback alerting configuration until `signal` aborts. */
  alerts(signal: AbortSignal): AsyncIterable<FallbackConfig>;

  /** Records the agent's fallback notifications. */
  reportNotifications(reported: SavedAlerts): Promise<void>;

  /** A local alert request; see `AgentAlertRequest` for the responses. */
  askAlerts(request: AgentAlertRequest): Promise<unknown>;

  /** Streams the server-managed packs and their updates until `signal` aborts. */
  packs(wanted: PackSubscription | undefined, signal: AbortSignal): AsyncIterable<PackDeployments>;

  /**
   * Pack file contents, in order, up to the size limit.
   * @throws {AppError} FORBIDDEN for files outside the node's packs
   */
  packTexts(hashes: readonly string[]): Promise<readonly string[]>;

  /** Records which packs the agent applied or rejected. */
  reportAppliedPacks(applied: PacksApplied): Promise<void>;

  /** Streams the kill switch and waivers until `signal` aborts. */
  enforcement(signal: AbortSignal): AsyncIterable<EnforcementConfig>;

  /** Records the node's effective kill switch state. */
  confirmSwitch(held: SignedSwitch): Promise<void>;

  /** Called when the socket closes. */
  end(): void;
}

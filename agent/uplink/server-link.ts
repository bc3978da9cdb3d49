import type { Duplex } from 'node:stream';
import type { SavedAlerts } from '@/common/alerting/engine/alert-effects';
import type { CoveredAlert } from '@/common/alerting/engine/alert-settings';
import type { Clock } from '@/common/base/clock';
import type { AppError } from '@/common/base/errors';
import type { AgentResponse } from '@/common/protocol/agent-request';
import type { SignedSwitch } from '@/common/protocol/enforcement-config';
import type { Enrolled, EnrolmentRequest } from '@/common/protocol/enrolment';
import type { AgentAlertRequest } from '@/common/protocol/node-alerts';
import { type PacksApplied, packTexts } from '@/common/protocol/pack-deployments';
import type { Announcement, Report } from '@/common/protocol/report';
import type {
  Challenge,
  ChallengeRequest,
  NewKeyProof,
  SessionOpened,
  SessionProof,
  TicketConfirmation,
} from '@/common/protocol/session';
import type { GossipSelf, ZonesApplied } from '@/common/protocol/zone-config';
import type { Channel } from './channel';
import { ConfigFeed } from './config-feed';
import { type Client, Connection } from './connection';
import { serverErrorOf } from './server-error';
import {
  acknowledgementResponse,
  enrolledResponse,
  openedResponse,
  parseChallenge,
} from './server-responses';

/**
 * A report's outcome. `busy`: retry later. `failed`: retry later, but the report may be the cause.
 * `refused`: never retry.
 */
export interface ReportResponse {
  readonly kind: 'taken' | 'busy' | 'failed' | 'refused';
  /** The server's message, unless the report was accepted. */
  readonly reason: string;
  readonly reasonCode?: string | undefined;
  readonly covered?: CoveredAlert | undefined;
}

/** One connection to the server. It does not reconnect. */
export interface ServerLink {
  /** Resolves when the socket is open; calls must wait for it. */
  readonly opened: Promise<void>;
  /** Resolves with the close reason. Calls in flight are rejected with the same error. */
  readonly ended: Promise<AppError>;
  /** The channel binding for proofs, available once the connection is open. */
  channel(): Channel;
  /** @throws {AppError} INVALID if the server's protocol is too old */
  challenge(request: ChallengeRequest): Promise<Challenge>;
  enrol(request: EnrolmentRequest): Promise<Enrolled>;
  open(proof: SessionProof): Promise<SessionOpened>;
  /** Confirms that the ticket is on disk. */
  confirm(confirmation: TicketConfirmation): Promise<void>;
  changeKey(proof: NewKeyProof): Promise<void>;
  announce(announcement: Announcement): Promise<void>;
  report(report: Report): Promise<ReportResponse>;
  /** `onState` receives the unvalidated desired state until the connection ends. */
  desired(onState: (state: unknown) => void): void;
  /** `onOrders` receives unvalidated zone configuration until the connection ends. */
  zones(self: GossipSelf, onConfig: (config: unknown) => void): void;
  /** Reports the applied zone configuration. */
  confirmZones(applied: ZonesApplied): Promise<void>;
  /** `onList` receives a group's unvalidated members until the connection ends. */
  enrolledMembers(group: string, onList: (list: unknown) => void): void;
  /** `onOrders` receives unvalidated alert configuration until the connection ends. */
  alerts(onConfig: (config: unknown) => void): void;
  /** Reports notifications sent while the server was offline. */
  reportNotifications(saved: SavedAlerts): Promise<void>;
  /** `onOrders` receives unvalidated pack deployments until the connection ends. */
  packs(onConfig: (config: unknown) => void): void;
  /** The contents of as many of these files as the server returns at once, in order. */
  packTexts(hashes: readonly string[]): Promise<readonly string[]>;
  /** Reports the applied pack revisions. */
  reportAppliedPacks(applied: PacksApplied): Promise<void>;
  /** `onOrders` receives the unvalidated kill switch and waivers until the connection ends. */
  enforcement(onConfig: (config: unknown) => void): void;
  /** Reports the applied kill switch state. */
  confirmSwitch(held: SignedSwitch): Promise<void>;
  /** `onRequest` receives unvalidated server requests until the connection ends. */
  requests(onRequest: (asked: unknown) => void): void;
  /** A late response is rejected, which is harmless. */
  answer(answer: AgentResponse): Promise<void>;
  /** Forwards a local alert request. */
  askAlerts(request: AgentAlertRequest): Promise<unknown>;
  /** Revokes this node. Servers before 0.3.0 reject the call. */
  retire(): Promise<void>;
  /** @param reason the value of `ended` */
  close(reason: AppError): void;
}

/** @param dial supplies a stream instead of a direct connection; it carries end-to-end TLS */
export type Connect = (url: string, clock: Clock, dial?: (() => Duplex) | undefined) => ServerLink;

/**
 * Connects with tRPC over a WebSocket. tRPC's client would reconnect and queue calls, but the
 * outbox does that better, so the client is discarded with its socket. A call without a response
 * for 10 s closes the connection, because the server or route is effectively down.
 */
export const connectServer: Connect = (url, clock, dial) => {
  const connection = new Connection(url, clock, dial);
  const { client } = connection;
  const config = new ConfigFeed(connection);
  return {
    opened: connection.opened,
    ended: connection.ended,
    channel: () => connection.channel(),
    ...handshakeCalls(connection),
    async announce(announcement) {
      await connection.call('announce', () => client.announce.mutate(announcement));
    },
    report: (report) => connection.call('report', () => sendReport(client, report)),
    desired: (onState) => config.follow('desired', true, onState),
    zones: (self, onConfig) => config.follow('zones', self, onConfig),
    async confirmZones(applied) {
      await connection.call('confirmZones', () => client.confirmZones.mutate(applied));
    },
    enrolledMembers(group, onList) {
      if (connection.isEnded) return;
      client.enrolledMembers.subscribe({ group }, connection.following(onList));
    },
    alerts: (onConfig) => config.follow('alerts', true, onConfig),
    async reportNotifications(saved) {
      await connection.call('alertsTold', () => client.alertsTold.mutate({ told: saved }));
    },
    packs: (onConfig) => config.follow('packs', { handsOn: true }, onConfig),
    async packTexts(hashes) {
      const asked = { hashes: [...hashes] };
      return packTexts.parse(
        await connection.call('packTexts', () => client.packTexts.query(asked)),
      );
    },
    async reportAppliedPacks(applied) {
      await connection.call('packsTaken', () => client.packsTaken.mutate(applied));
    },
    enforcement: (onConfig) => config.follow('enforcement', true, onConfig),
    confirmSwitch: (held) =>
      connection.call('confirmSwitch', () => client.confirmSwitch.mutate(held)),
    requests: (onRequest) => config.follow('questions', true, onRequest),
    async answer(given) {
      await connection.call('answer', () => client.answer.mutate({ given }));
    },
    askAlerts: (request) => connection.call('askAlerts', () => client.askAlerts.mutate(request)),
    retire: () => connection.call('retire', () => client.retire.mutate()),
    close: (reason) => connection.end(reason),
  };
};

function handshakeCalls(
  connection: Connection,
): Pick<ServerLink, 'challenge' | 'enrol' | 'confirm' | 'changeKey' | 'open'> {
  const { client } = connection;
  return {
    async challenge(request) {
      return parseChallenge(
        await connection.call('challenge', () => client.challenge.query(request)),
      );
    },
    async enrol(request) {
      return enrolledResponse.parse(
        await connection.call('enrol', () => client.enrol.mutate(request)),
      );
    },
    async confirm(confirmation) {
      await connection.call('confirm', () => client.confirm.mutate(confirmation));
    },
    async changeKey(proof) {
      await connection.call('changeKey', () => client.changeKey.mutate(proof));
    },
    async open(proof) {
      return openedResponse.parse(await connection.call('open', () => client.open.mutate(proof)));
    },
  };
}

async function sendReport(client: Client, report: Report): Promise<ReportResponse> {
  try {
    acknowledgementResponse.parse(await client.report.mutate(report));
    return { kind: 'taken', reason: '' };
  } catch (error) {
    const response = serverErrorOf(error);
    if (response === undefined) throw error;
    const { code, message: reason, reasonCode, covered } = response;
    if (code === 'BUSY') return { kind: 'busy', reason, reasonCode, covered };
    if (code === 'FAILED') return { kind: 'failed', reason, reasonCode };
    if (code === 'INVALID') return { kind: 'refused', reason, reasonCode };
    throw error;
  }
}

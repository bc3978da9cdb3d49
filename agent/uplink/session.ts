import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import type { AgentResponse } from '@/common/protocol/agent-request';
import type { Report } from '@/common/protocol/report';
import { type AlertFollower, followAlerts } from './alert-follower';
import { BacklogLane } from './backlog-lane';
import { type EnforcementFollower, followEnforcement } from './enforcement-follower';
import type { EnrolledMembers } from './enrolled-members';
import type { EpochState } from './epoch-state';
import type { Opened } from './handshake';
import { LiveLane } from './live-lane';
import type { Outbox } from './outbox/outbox';
import { type ConvergenceSource, followPacks, type PackFollower } from './pack-follower';
import type { RepeatGuard } from './repeat-guard';
import type { ReportAcceptance } from './report-acceptance';
import { ReportSender } from './report-sender';
import type { ServerLink } from './server-link';
import { followZones, type ZoneFollower } from './zone-follower';

/** Components that receive configuration from the server. */
export interface Followers {
  /** Receives zone configuration; absent without gossip. */
  readonly zones?: ZoneFollower;
  /** Receives the fallback alerting configuration. */
  readonly alerts?: AlertFollower;
  /** Receives server-managed packs. */
  readonly packs?: PackFollower;
  readonly convergence?: ConvergenceSource;
  /** Receives the kill switch and the waivers. */
  readonly enforcement?: EnforcementFollower;
  /** Receives the members of the groups that templates list. */
  readonly enrolled?: Pick<EnrolledMembers, 'follow'>;
}

export interface SessionOptions extends Followers {
  readonly outbox: Outbox;
  readonly epoch: EpochState;
  readonly guard: RepeatGuard;
  readonly acceptance: ReportAcceptance;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly onDesired: (state: unknown) => void;
  /** @returns undefined for an invalid request */
  readonly onRequest: HandleRequest;
  readonly onDrained: () => void;
  /** Receives the number of acknowledged reports that the server has lost. */
  readonly onMissing: (reports: number) => void;
  /** The server needs a full report of checks, groups and packs. */
  readonly onResyncRequired: () => void;
}

/** The server's limit on listed ranges. A full list may be truncated. */
const LISTED_RANGES_MAX = 1_000;

/**
 * @param asked the unvalidated server request
 * @returns undefined for an invalid request
 */
export type HandleRequest = (asked: unknown) => Promise<AgentResponse | undefined>;

/** An authenticated connection, with one lane for live reports and one for the backlog. */
export class Session {
  readonly #live: LiveLane;
  readonly #backlog: BacklogLane;

  private constructor(sender: ReportSender, options: SessionOptions) {
    this.#backlog = new BacklogLane({ ...options, sender });
    this.#live = new LiveLane(sender, options.outbox, () => this.#backlog.wake());
  }

  /**
   * Drops acknowledged reports, announces series, subscribes to the desired state and starts
   * sending.
   */
  static async start(link: ServerLink, opened: Opened, options: SessionOptions): Promise<Session> {
    const { outbox, epoch, acceptance, log, onMissing, onResyncRequired } = options;
    for (const range of opened.received) outbox.acknowledge(range.epoch, range.first, range.last);
    const missing = epoch.accepted.takeMissing(
      opened.received.filter((range) => range.epoch === epoch.epoch),
    );
    const isMissing = missing > 0 && opened.received.length < LISTED_RANGES_MAX;
    if (isMissing) onMissing(missing);
    const { protocol } = opened;
    if (isMissing || epoch.learntProtocol(protocol)) onResyncRequired();
    const sender = new ReportSender({ link, outbox, current: epoch, acceptance, log, protocol });
    await sender.announceCurrent();
    if (protocol >= 7) followEnforcement(link, opened.clockSkewMs, options);
    link.desired(options.onDesired);
    if (protocol >= 3) {
      listenToRequests(link, options);
      followZones(link, protocol, options);
    }
    if (protocol >= 4) void followAlerts(link, options);
    if (protocol >= 5) followPacks(link, opened, options);
    options.enrolled?.follow(link, protocol);
    const session = new Session(sender, options);
    void session.#backlog.run();
    return session;
  }

  /** Sends a new report that is already in the outbox. */
  offer(report: Report): void {
    this.#live.offer(report);
  }

  /** Resolves when no live report is in flight. */
  drained(): Promise<void> {
    return this.#live.drained();
  }

  close(): void {
    this.#live.close();
    this.#backlog.close();
  }
}

function listenToRequests(link: ServerLink, { onRequest, log }: SessionOptions): void {
  link.requests((asked) => {
    onRequest(asked)
      .then((answer) => answer && link.answer(answer))
      .catch((error: unknown) => {
        log.info('response rejected', { reason: messageOf(error) });
      });
  });
}

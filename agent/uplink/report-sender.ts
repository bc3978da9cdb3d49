import type { Log } from '@/common/base/log';
import type { AgentEvent } from '@/common/fleet/timeline';
import type { ReportedCheckStatus } from '@/common/monitoring/check-status';
import { documentForProtocol, isKnownToProtocol } from '@/common/protocol/node-document';
import { REPORT_LIMITS, type Report, type SampleFrame } from '@/common/protocol/report';
import {
  FORMER_FACTS_LENGTH_MAX,
  SECTION_NAMES,
  SECTIONS,
} from '@/common/protocol/report-sections';
import { eachSample, frameLength, packFrame } from '@/common/protocol/sample-frame';
import { ITEMS_PROTOCOL, REBOOTS_PROTOCOL, SERVICES_PROTOCOL } from '@/common/protocol/version';
import type { EpochState } from './epoch-state';
import { addLoss, type Loss } from './outbox/loss';
import type { Outbox } from './outbox/outbox';
import type { ReportAcceptance } from './report-acceptance';
import { asAppError } from './server-error';
import type { ReportResponse, ServerLink } from './server-link';

export interface ReportSenderOptions {
  readonly link: ServerLink;
  readonly outbox: Outbox;
  readonly current: EpochState;
  readonly acceptance: ReportAcceptance;
  readonly log: Log;
  /** The server's protocol version. */
  readonly protocol: number;
}

/** Sends single reports on one connection, each after the series that it uses. */
export class ReportSender {
  readonly #link: ServerLink;
  readonly #outbox: Outbox;
  readonly #current: EpochState;
  readonly #acceptance: ReportAcceptance;
  readonly #log: Log;
  readonly #protocol: number;
  #announcing: Promise<void> = Promise.resolve();
  #announcedSlots = 0;
  #earlier: { readonly epoch: string; readonly slots: ReadonlySet<number> } | undefined;

  constructor({ link, outbox, current, acceptance, log, protocol }: ReportSenderOptions) {
    this.#link = link;
    this.#outbox = outbox;
    this.#current = current;
    this.#acceptance = acceptance;
    this.#log = log;
    this.#protocol = protocol;
  }

  /** Announces all current series of this epoch. Both lanes may call it concurrently. */
  announceCurrent(): Promise<void> {
    this.#announcing = this.#announcing.then(() => this.#announceNew());
    return this.#announcing;
  }

  /**
   * Sends one report, and removes it once it is accepted or permanently rejected.
   * @throws {AppError} if sending fails; the connection is then closed
   */
  async send(report: Report): Promise<ReportResponse['kind']> {
    this.#outbox.hold(report);
    try {
      const response = await this.#send(report);
      const { kind, reason } = response;
      if (kind === 'taken') {
        this.#outbox.acknowledge(report.epoch, report.sequence, report.sequence);
        if (report.epoch === this.#current.epoch) this.#current.accepted.note(report.sequence);
        else this.#acceptance.noteEarlierRun();
      } else {
        const { epoch, sequence } = report;
        this.#log.warn('report rejected', { epoch, sequence, kind, reason });
        if (kind === 'refused') this.#outbox.discard(report);
      }
      this.#acceptance.noteResponse(report, response);
      return kind;
    } catch (error) {
      this.#link.close(asAppError(error));
      throw error;
    } finally {
      this.#outbox.release(report);
    }
  }

  async #send(report: Report): Promise<ReportResponse> {
    if (report.epoch === this.#current.epoch) {
      await this.announceCurrent();
      return this.#link.report(understoodBy(this.#protocol, report));
    }
    const known = keepKnownSlots(report, await this.#announceEarlier(report.epoch));
    const answer = await this.#link.report(understoodBy(this.#protocol, known.report));
    if (answer.kind === 'taken' && known.loss !== null) {
      this.#outbox.enterLoss(`series ${report.epoch} ${report.sequence}`, known.loss);
    }
    return answer;
  }

  async #announceNew(): Promise<void> {
    const { epoch, slots } = this.#current;
    while (this.#announcedSlots < slots.size) {
      const to = Math.min(slots.size, this.#announcedSlots + REPORT_LIMITS.announcedAtOnce);
      await this.#link.announce({ epoch, series: slots.between(this.#announcedSlots, to) });
      this.#announcedSlots = to;
    }
  }

  /** @returns the slots whose series could still be read */
  async #announceEarlier(epoch: string): Promise<ReadonlySet<number>> {
    if (this.#earlier?.epoch === epoch) return this.#earlier.slots;
    const slots = new Set<number>();
    for (const announcement of this.#outbox.announcements(epoch)) {
      await this.#link.announce(announcement);
      for (const { slot } of announcement.series) slots.add(slot);
    }
    this.#earlier = { epoch, slots };
    return slots;
  }
}

/** A server rejects a report with a section that it does not know. */
function understoodBy(protocol: number, report: Report): Report {
  const newer: string[] = SECTION_NAMES.filter((name) => SECTIONS[name].sinceProtocol > protocol);
  const facts = report.facts.filter(
    ({ json }) => protocol >= ITEMS_PROTOCOL || json.length <= FORMER_FACTS_LENGTH_MAX,
  );
  const checks = protocol < SERVICES_PROTOCOL ? report.checks.map(withoutCodes) : report.checks;
  const documents = report.documents
    .filter((each) => isKnownToProtocol(protocol, each))
    .map((each) => documentForProtocol(protocol, each));
  return Object.fromEntries(
    Object.entries({
      ...report,
      checks,
      ...(protocol < ITEMS_PROTOCOL && withoutItems({ ...report, checks })),
      facts,
      documents,
      ...(protocol < REBOOTS_PROTOCOL && { events: report.events.map(withFormerKind) }),
    }).filter(([key]) => !newer.includes(key)),
  ) as Report;
}

function withFormerKind(event: AgentEvent): AgentEvent {
  return event.kind === 'host-rebooted' ? { ...event, kind: 'agent-started' } : event;
}

function withoutCodes(status: ReportedCheckStatus): ReportedCheckStatus {
  const { reasonCode: _reasonCode, failedCollector: _failedCollector, ...older } = status;
  const items = older.items?.map(({ reasonCode: _code, failedCollector: _name, ...item }) => item);
  return { ...older, ...(items && { items }) };
}

/** An older server gets each check as the worst of its items. */
function withoutItems({ checks, checkEvents }: Report): Pick<Report, 'checks' | 'checkEvents'> {
  return {
    checks: checks.map(({ items: _items, neverWorked: _neverWorked, ...status }) => status),
    checkEvents: checkEvents.filter(({ item }) => item === undefined),
  };
}

/** Keeps a report's known series and records the rest as a loss. */
function keepKnownSlots(
  report: Report,
  known: ReadonlySet<number>,
): { readonly report: Report; readonly loss: Loss | null } {
  let loss: Loss | null = null;
  const frames: SampleFrame[] = [];
  for (const frame of report.frames) {
    const kept = keepKnown(frame, known);
    const samples = frameLength(frame) - frameLength(kept);
    if (samples > 0) {
      loss = addLoss(loss, { samples, reports: 0, fromMs: frame.atMs, toMs: frame.atMs });
    }
    if (frameLength(kept) > 0) frames.push(kept);
  }
  return loss === null ? { report, loss } : { report: { ...report, frames }, loss };
}

function keepKnown(frame: SampleFrame, known: ReadonlySet<number>): SampleFrame {
  const slots: number[] = [];
  const values: number[] = [];
  eachSample(frame, (slot, value) => {
    if (!known.has(slot)) return;
    slots.push(slot);
    values.push(value);
  });
  return slots.length === frameLength(frame) ? frame : packFrame(frame.atMs, slots, values);
}

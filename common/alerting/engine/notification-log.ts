import { type Condition, isWorse, type Severity } from '../alert';
import { type NotifiedIncident, type NotifiedSubject, withAdjustedTime } from './notified';

/** One channel's notifications about one open incident. */
export class NotificationLog {
  readonly channelId: string;
  readonly subjects: Map<string, NotifiedSubject>;
  messages: number;
  lastMs: number;
  /** The time of the message before the one being written; 0 if there was none. It is not saved. */
  previousMs = 0;
  takenBy: string | null;
  /** Number of subjects last notified as firing. */
  open = 0;
  /** Whether there are unsaved changes. */
  isChanged = false;
  /** The highest severity notified so far. */
  worst: Severity | 'ok' = 'ok';

  constructor(channelId: string, notified?: NotifiedIncident) {
    this.channelId = channelId;
    this.messages = notified?.messages ?? 0;
    this.lastMs = notified?.lastMs ?? 0;
    this.takenBy = notified?.takenBy ?? null;
    this.subjects = new Map();
    for (const [key, subject] of Object.entries(notified?.subjects ?? {}))
      this.record(key, subject);
    this.isChanged = false;
  }

  /** @returns the notified problem, or undefined if the channel considers the subject OK */
  openOf(key: string): NotifiedSubject | undefined {
    const notified = this.subjects.get(key);
    return notified?.severity === 'ok' ? undefined : notified;
  }

  record(key: string, subject: NotifiedSubject): void {
    if (this.openOf(key) !== undefined) this.open -= 1;
    if (subject.severity !== 'ok') this.open += 1;
    if (isWorse(subject.severity, this.worst)) this.worst = subject.severity;
    this.subjects.set(key, subject);
    this.isChanged = true;
  }

  /**
   * If it is unconfirmed whether the channel knows a subject as failing, assumes what needs a message.
   * @param worst its peak severity
   */
  assumeOutdated({ key, severity }: Condition, worst: Severity): void {
    const notified = this.subjects.get(key);
    if (!notified?.isUnconfirmed || (notified.severity === 'ok') !== (severity === 'ok')) return;
    const assumed = severity === 'ok' ? worst : 'ok';
    const { notifiedMs } = notified;
    const time = notifiedMs === undefined ? {} : { notifiedMs };
    this.record(key, { severity: assumed, isFlapping: false, isUnconfirmed: true, ...time });
  }

  shift(byMs: number): void {
    this.lastMs -= byMs;
    const shifted = (notifiedMs: number) => notifiedMs - byMs;
    for (const [key, subject] of this.subjects)
      this.subjects.set(key, withAdjustedTime(subject, shifted));
    this.isChanged = true;
  }

  toNotified(incidentId: string): NotifiedIncident {
    return {
      channelId: this.channelId,
      incidentId,
      messages: this.messages,
      lastMs: this.lastMs,
      takenBy: this.takenBy,
      subjects: Object.fromEntries(this.subjects),
    };
  }
}

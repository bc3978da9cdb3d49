import { isWorse, type Severity } from '../alert';
import type { NotifiedIncident, NotifiedSubject } from './notified';

/** What one channel was told of one incident, while that is open. */
export class NotificationLog {
  readonly channelId: string;
  readonly subjects: Map<string, NotifiedSubject>;
  messages: number;
  lastMs: number;
  takenBy: string | null;
  /** Subjects that the channel holds to be wrong. */
  open = 0;
  /** It differs from what was written. */
  isChanged = false;
  /** As bad as it was ever told that something is. */
  worst: Severity | 'ok' = 'ok';

  constructor(channelId: string, told?: NotifiedIncident) {
    this.channelId = channelId;
    this.messages = told?.messages ?? 0;
    this.lastMs = told?.lastMs ?? 0;
    this.takenBy = told?.takenBy ?? null;
    this.subjects = new Map();
    for (const [key, subject] of Object.entries(told?.subjects ?? {})) this.tell(key, subject);
    this.isChanged = false;
  }

  /** @returns what it was told and not taken back; undefined when it holds all to be well */
  openOf(key: string): NotifiedSubject | undefined {
    const told = this.subjects.get(key);
    return told?.severity === 'ok' ? undefined : told;
  }

  tell(key: string, subject: NotifiedSubject): void {
    if (this.openOf(key) !== undefined) this.open -= 1;
    if (subject.severity !== 'ok') this.open += 1;
    if (isWorse(subject.severity, this.worst)) this.worst = subject.severity;
    this.subjects.set(key, subject);
    this.isChanged = true;
  }

  shift(byMs: number): void {
    this.lastMs -= byMs;
    this.isChanged = true;
  }

  toTold(incidentId: string): NotifiedIncident {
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

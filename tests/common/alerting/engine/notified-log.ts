import { type Condition, isWorse, type Severity } from '@/common/alerting/alert';
import type { AlertMessage, MessageChange, MessageIncident } from '@/common/alerting/alert-message';
import { HOUR, SECOND } from './fleet';

const WEEK = 168 * HOUR;

/** The invariants, by letter. */
export type Rule =
  | 'a'
  | 'b'
  | 'c'
  | 'd'
  | 'e'
  | 'f'
  | 'g'
  | 'h'
  | 'ack'
  | 'cap'
  | 'digest'
  | 'hours'
  | 'id'
  | 'needs'
  | 'taken'
  | 'measured'
  | 'setup'
  | 'end';

export interface Violation {
  readonly rule: Rule;
  readonly text: string;
}

interface Known {
  readonly severity: Severity;
  readonly isFlapping: boolean;
  readonly atMs: number;
}

/** The state implied by the messages of one channel. */
export class ToldLedger {
  readonly channelId: string;
  readonly open = new Map<string, Known>();
  /** Who acknowledged each open incident. */
  readonly takenBy = new Map<string, string>();
  readonly #violations: Violation[];

  constructor(channelId: string, violations: Violation[]) {
    this.channelId = channelId;
    this.#violations = violations;
  }

  /** @param forbids the invariant that forbids notifying a problem now */
  read(message: AlertMessage, forbids: (change: MessageChange) => Rule | null): void {
    for (const incident of message.incidents) {
      this.#readTaken(incident, message);
      if (incident.open > 0) this.takenBy.set(incident.id, incident.ackedBy);
      else this.takenBy.delete(incident.id);
    }
    for (const change of message.incidents.flatMap(({ changes }) => changes)) {
      const rule = isWorse(change.to, change.from) ? forbids(change) : null;
      if (rule !== null) this.#fault(rule, `told of ${nameOf(change)} that is ${change.to}`);
      this.#readChange(change, message.createdMs);
    }
  }

  /** The clock was set back. */
  setBack(byMs: number): void {
    for (const [name, known] of this.open) {
      this.open.set(name, { ...known, atMs: known.atMs - byMs });
    }
  }

  #readTaken({ id, changes, leftOut, ackedBy }: MessageIncident, message: AlertMessage): void {
    const { kind, createdMs } = message;
    if (leftOut > 0) this.#fault('end', 'something was left out');
    const toldMs = changes.map((one) => this.open.get(nameOf(one))?.atMs ?? createdMs);
    const isWeekly = kind === 'reminder' && createdMs - Math.max(...toldMs) >= WEEK - SECOND;
    // An acknowledgement or its end may accompany the escalation of something else.
    const isHandedOver = changes.length === 0 && this.takenBy.get(id) !== ackedBy;
    const isOver = changes.length > 0 && changes.every(({ to, isGone }) => to === 'ok' || isGone);
    if (ackedBy === '' || isWeekly || isHandedOver || isOver) return;
    const isWorsened = changes.some(
      ({ from, to, isGone }) => !isGone && (to === from || isWorse(to, from)),
    );
    const isPushed = kind === 'reminder' || kind === 'escalation';
    if (isPushed || isWorsened) this.#fault('ack', `${kind} of what is taken`);
  }

  #readChange(change: MessageChange, atMs: number): void {
    if (change.to === 'ok' || change.isGone) this.#readEnd(change);
    else this.#readProblem(change, change.to, atMs);
  }

  #readEnd(change: MessageChange): void {
    const name = nameOf(change);
    const isTold = this.open.delete(name);
    if (!isTold || this.channelId === 'quiet') this.#fault('a', `recovery of ${name}`);
  }

  #readProblem(change: MessageChange, severity: Severity, atMs: number): void {
    const name = nameOf(change);
    const known = this.open.get(name);
    this.open.set(name, { severity, isFlapping: change.isFlapping, atMs });
    // This channel gets no recoveries, so a recurrence looks like a duplicate.
    if (this.channelId === 'quiet') return;
    if (known === undefined) {
      if (change.from !== 'ok') this.#fault('a', `${name} is told to go on`);
      return;
    }
    if (change.from === 'ok') this.#fault('e', `${name} is told to begin again`);
    const isSame = known.severity === severity && known.isFlapping === change.isFlapping;
    const isReminder = isSame && atMs - known.atMs >= HOUR - SECOND;
    if (isReminder) return;
    if (isSame) this.#fault('e', `${name} is ${severity}, as before`);
    const isNewlyCritical = severity === 'critical' && known.severity !== 'critical';
    if (known.isFlapping && change.isFlapping && !isNewlyCritical)
      this.#fault('h', `${name} starts flapping twice`);
  }

  #fault(rule: Rule, text: string): void {
    this.#violations.push({ rule, text: `${this.channelId}: ${text}` });
  }
}

export function nameOf({
  nodeName,
  check,
  item = '',
}: Pick<Condition, 'nodeName' | 'check' | 'item'>): string {
  return check === null ? nodeName : `${check}${item} on ${nodeName}`;
}

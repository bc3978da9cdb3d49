import { type Condition, isWorse } from '@/common/alerting/alert';
import type { MessageChange } from '@/common/alerting/alert-message';
import type { AlertEffects, OutgoingMessage } from '@/common/alerting/engine/alert-effects';
import { AlertEngine } from '@/common/alerting/engine/alert-engine';
import { AlertStore } from './alert-store';
import { HOUR, MINUTE, SECOND } from './fleet';
import { nameOf, type Rule, ToldLedger, type Violation } from './notified-log';
import { type PlainSilence, plainSilence } from './plain-silence';
import { CHANNELS, PLANS, settingsOfPlan } from './plans';
import type { Event, Story } from './story';
import { WatchedFleet } from './watched-fleet';

/** Index of the subject that is neither behind a relay nor inhibited by anything. */
const LONE_NODE = 9;

/** Five minutes, after the 30 seconds by which further failures of an incident are spaced. */
const WITHHELD_MS_MAX = 5 * MINUTE + 30 * SECOND;

/** Runs a scenario on an engine and checks every message against the invariants. */
export class PlayedStory {
  readonly violations: Violation[] = [];
  readonly log: string[] = [];
  #engine: AlertEngine;
  #nowMs: number;
  #plan = 0;
  #silences: PlainSilence[] = [];
  /** Silences ended by recovery. They stay in the settings, as on agents that get no update. */
  readonly #ended: PlainSilence[] = [];
  #made = 0;
  #isCrashing = false;
  readonly #fleet = new WatchedFleet();
  readonly #store = new AlertStore();
  readonly #ledgers = new Map(
    Object.keys(CHANNELS).map((id) => [id, new ToldLedger(id, this.violations)]),
  );
  readonly #sentMs = new Map<string, number[]>();
  /** Since when each problem has been withheld, by channel and key. */
  #withheldMs = new Map<string, number>();

  constructor({ startMs, events }: Story) {
    this.#nowMs = startMs;
    this.#engine = new AlertEngine({ settings: this.#settings() });
    for (const event of events) {
      this.#play(event);
      this.#advance();
    }
    this.#isCrashing = false;
    this.#endInSilence();
    this.#endSilence();
    this.#endWell();
    this.#failAgain();
  }

  #play(event: Event): void {
    if (event.is === 'state') this.#change(event);
    if (event.is === 'heard') this.#hear(this.#fleet.takeLate());
    if (event.is === 'pass') this.#pass(event.durationMs);
    if (event.is === 'take') this.#take(event);
    if (event.is === 'restart') this.#restart();
    if (event.is === 'crash') this.#isCrashing = true;
    if (event.is === 'jump') this.#jump(event.byMs);
    if (event.is === 'gone') {
      this.#engine.forget(this.#fleet.remove(this.#fleet.at(event.subject)), this.#nowMs);
    }
    this.#decide(event);
  }

  /** Applies user actions that affect notifications. */
  #decide(event: Event): void {
    if (event.is === 'routes') this.#plan = event.plan;
    else if (event.is === 'unsilence') this.#silences.shift();
    else if (event.is === 'silence') {
      const id = `silence-${++this.#made}`;
      this.#silences.push(plainSilence(event.over, event.times, id, this.#nowMs));
    } else return;
    this.#configure();
  }

  #change(event: Extract<Event, { is: 'state' }>): void {
    const condition = this.#fleet.set(this.#fleet.at(event.subject), event, this.#nowMs);
    if (event.isLate) this.#fleet.delay(condition);
    else this.#hear([condition]);
  }

  #take({ isSticky, forMs }: Extract<Event, { is: 'take' }>): void {
    const incident = this.#store.open.findLast(({ closedMs }) => closedMs === null);
    if (incident === undefined) return;
    const untilMs = forMs === null ? null : this.#nowMs + forMs;
    const ack = { by: 'ada', atMs: this.#nowMs, comment: 'on it', untilMs, isSticky };
    this.#engine.acknowledge(incident.id, ack, this.#nowMs);
  }

  #jump(byMs: number): void {
    this.#nowMs += byMs;
    this.#withheldMs.clear();
    if (byMs > -1_000) return;
    this.#fleet.setBack(-byMs);
    for (const ledger of this.#ledgers.values()) ledger.setBack(-byMs);
    for (const [channelId, sent] of this.#sentMs) {
      this.#sentMs.set(
        channelId,
        sent.map((atMs) => atMs + byMs),
      );
    }
  }

  #hear(conditions: readonly Condition[]): void {
    for (const condition of conditions) this.#fleet.hear(condition, this.#nowMs);
    this.#engine.observe(conditions, this.#nowMs);
  }

  #configure(): void {
    this.#engine.configure(this.#settings(), this.#nowMs);
  }

  #settings() {
    return settingsOfPlan(
      this.#plan,
      [...this.#silences, ...this.#ended].map(({ silence }) => silence),
    );
  }

  /** Restores an engine from saved state and feeds it the current status, as on every start. */
  #restart(): void {
    const saved = this.#store.load();
    this.#engine = new AlertEngine({ settings: this.#settings(), saved });
    const { heard } = this.#fleet;
    const there = new Set(heard.map(({ key }) => key));
    const known = saved.incidents.flatMap(({ subjects }) =>
      subjects.map((one) => one.condition.key),
    );
    this.#engine.forget(
      known.filter((key) => !there.has(key)),
      this.#nowMs,
    );
    this.#engine.observe(heard, this.#nowMs);
  }

  #pass(durationMs: number): void {
    const endMs = this.#nowMs + durationMs;
    for (let calls = 0; ; calls++) {
      const { nextMs } = this.#engine;
      if (nextMs === null || nextMs > endMs) break;
      if (calls > 5_000) throw new Error(`it wants to be called for ever at ${this.#nowMs}`);
      this.#nowMs = Math.max(this.#nowMs, nextMs);
      this.#advance();
    }
    this.#nowMs = endMs;
  }

  #advance(): void {
    let effects = this.#engine.advance(this.#nowMs);
    if (this.#isCrashing && effects.messages.length > 0) {
      this.#isCrashing = false;
      this.#restart();
      const again = this.#engine.advance(this.#nowMs);
      this.#compareIds(effects, again);
      effects = again;
    }
    const sent = this.#store.write(effects);
    const repeated = effects.messages.length - sent.length;
    if (repeated > 0) this.#fault('id', `${repeated} messages have the id of an earlier one`);
    const isEnded = ({ silence }: PlainSilence) => effects.endedSilenceIds.includes(silence.id);
    this.#ended.push(...this.#silences.filter(isEnded));
    this.#silences = this.#silences.filter((one) => !isEnded(one));
    for (const one of sent) this.#read(one);
    this.#expectDigests();
  }

  #expectDigests(): void {
    const before = this.#withheldMs;
    this.#withheldMs = new Map();
    for (const { condition, hold } of this.#engine.problems(this.#nowMs)) {
      if (hold?.by !== 'gathering') continue;
      if (hold.untilMs <= this.#nowMs) this.#fault('digest', `${nameOf(condition)} is overdue`);
      for (const { channelId, untilMs } of hold.withheld ?? []) {
        const name = `${channelId}: ${nameOf(condition)}`;
        const sinceMs = before.get(name) ?? this.#nowMs;
        this.#withheldMs.set(name, sinceMs);
        if (untilMs - sinceMs > WITHHELD_MS_MAX) this.#fault('digest', `${name} waits too long`);
      }
    }
  }

  /** A recent group may wait a little longer, but the messages are the same. */
  #compareIds(lost: AlertEffects, again: AlertEffects): void {
    const ids = new Map(again.messages.map(({ channelId, message }) => [channelId, message.id]));
    for (const { channelId, message } of lost.messages) {
      const id = ids.get(channelId) ?? message.id;
      if (id !== message.id) this.#fault('e', `${channelId}: ${message.kind} under another id`);
    }
  }

  #read({ channelId, message }: OutgoingMessage): void {
    const atMs = message.createdMs;
    const titles = message.incidents.map(({ title }) => title).join('; ');
    this.log.push(`${new Date(atMs).toISOString()} ${channelId} ${message.kind}: ${titles}`);
    this.#ledgers.get(channelId)?.read(message, (change) => this.#forbids(change, channelId, atMs));
    for (const change of message.incidents.flatMap(({ changes }) => changes)) {
      this.#expectMeasured(change, message.kind);
    }
    // Backward steps under a second are waited out, and included in the next larger step.
    const hourAgoMs = atMs - HOUR + 5 * SECOND;
    const sent = (this.#sentMs.get(channelId) ?? []).filter((sentMs) => sentMs > hourAgoMs);
    this.#sentMs.set(channelId, [...sent, atMs]);
    const { hourlyMax } = CHANNELS[channelId as keyof typeof CHANNELS];
    if (sent.length < hourlyMax) return;
    const isNews = message.incidents.some(
      ({ changes }) => changes.length === 0 || changes.some(({ from, to }) => isWorse(to, from)),
    );
    const gapMs = Math.min((2 * HOUR) / hourlyMax, isNews ? 5 * MINUTE : HOUR);
    if (atMs - (sent.at(-1) ?? 0) < gapMs - 5 * SECOND)
      this.#fault('cap', `${channelId} is sent too much`);
  }

  #expectMeasured(change: MessageChange, kind: string): void {
    const name = nameOf(change);
    const isFailing = this.#fleet.heard.some(
      (one) => nameOf(one) === name && one.severity !== 'ok',
    );
    const isRecovery = change.to === 'ok' || (kind === 'recovery' && change.from !== change.to);
    if (isRecovery && (isFailing || this.#fleet.removed.has(name)))
      this.#fault('measured', `${name} did not recover`);
  }

  #forbids(change: MessageChange, channelId: string, atMs: number): Rule | null {
    if (PLANS[this.#plan]?.isOn?.(channelId, atMs) === false) return 'hours';
    const condition = this.#fleet.heard.find((one) => nameOf(one) === nameOf(change));
    if (condition === undefined) return 'end';
    const { severity } = CHANNELS[channelId as keyof typeof CHANNELS];
    if (condition.neverWorked && severity !== 'unknown') return 'setup';
    if (!this.#fleet.isVisible(condition, atMs)) return 'g';
    if (this.#fleet.isExplained({ ...condition, severity: change.to }, atMs)) return 'needs';
    return this.#silences.some(({ holds }) => holds(condition, atMs)) ? 'f' : null;
  }

  /** Silences everything, then recovers half of the problems. */
  #endInSilence(): void {
    this.#silences = [plainSilence(0, 'an-hour', 'last', this.#nowMs)];
    this.#configure();
    this.#hear(this.#fleet.takeLate());
    const settled = this.#fleet.truth.map((one, at) => {
      const severity = at % 2 === 0 ? one.severity : 'ok';
      return this.#fleet.set(one, { severity, isFlapping: false }, this.#nowMs);
    });
    this.#hear(settled);
    this.#pass(HOUR - 1);
    for (const condition of this.#fleet.truth) {
      if (condition.severity !== 'ok' || !this.#fleet.isVisible(condition, this.#nowMs)) continue;
      const isPartial = this.#store.open.some(
        ({ closedMs, subjects }) =>
          closedMs === null && subjects.some((one) => one.condition.key === condition.key),
      );
      if (!isPartial) this.#expectNobodyHolds(condition, 'd');
    }
    this.#expectTaken();
  }

  #expectTaken(): void {
    const known = this.#ledgers.get('pager')?.takenBy;
    for (const { id, ack, closedMs } of this.#store.open) {
      const by = known?.get(id);
      if (closedMs !== null || by === undefined || by === (ack?.by ?? '')) continue;
      this.#fault('taken', `pager holds #${id} to be taken by “${by}”`);
    }
  }

  /** Ends all suppression. */
  #endSilence(): void {
    this.#silences = [];
    this.#configure();
    for (const { id } of this.#store.open) this.#engine.acknowledge(id, null, this.#nowMs);
    this.#pass(3 * HOUR);
    for (const condition of this.#fleet.truth) {
      if (condition.severity === 'ok' || !this.#fleet.isItsOwn(condition, this.#nowMs)) continue;
      for (const channelId of PLANS[this.#plan]?.knows(asRouted(condition), this.#nowMs) ?? []) {
        if (this.#isKnownTo(channelId, condition)) continue;
        this.#fault(
          'c',
          `${channelId} does not know that ${nameOf(condition)} is ${condition.severity}`,
        );
      }
    }
  }

  /** A channel without recovery notifications gets no partial recoveries either. */
  #isKnownTo(channelId: string, condition: Condition): boolean {
    const known = this.#ledgers.get(channelId)?.open.get(nameOf(condition));
    if (known === undefined || known.severity === condition.severity) return known !== undefined;
    return channelId === 'quiet' && isWorse(known.severity, condition.severity);
  }

  #endWell(): void {
    const state = { severity: 'ok', isFlapping: false } as const;
    this.#hear(this.#fleet.truth.map((one) => this.#fleet.set(one, state, this.#nowMs)));
    this.#pass(3 * HOUR);
    for (const condition of this.#fleet.truth) this.#expectNobodyHolds(condition, 'b');
    if (this.#engine.nextMs !== null) this.#fault('end', 'it has something to do for ever');
    if (this.#store.open.length > 0) this.#fault('end', 'an incident is never settled');
  }

  /** Fails one node twice more, which resembles duplicate notifications. */
  #failAgain(): void {
    const state = { severity: 'critical', isFlapping: false } as const;
    for (let round = 0; round < 2; round++) {
      this.#hear([this.#fleet.set(this.#fleet.at(LONE_NODE), state, this.#nowMs)]);
      this.#pass(3 * HOUR);
      this.#endWell();
    }
  }

  #expectNobodyHolds(condition: Condition, rule: Rule): void {
    for (const { channelId, open } of this.#ledgers.values()) {
      if (channelId === 'quiet' || !open.has(nameOf(condition))) continue;
      this.#fault(rule, `${channelId} holds ${nameOf(condition)} to be wrong, which is well`);
    }
  }

  #fault(rule: Rule, text: string): void {
    this.violations.push({ rule, text });
  }
}

/** A check that worked and stays unknown reaches the channels for warnings. */
function asRouted(condition: Condition): Condition {
  const { kind, severity, neverWorked } = condition;
  return kind === 'check' && severity === 'unknown' && !neverWorked
    ? { ...condition, severity: 'warning' }
    : condition;
}

import { byWorst, type Condition, subjectName } from '../alert';
import { isLikeCheck } from '../problem-sources';
import type { Acknowledgement } from '../silence';
import { Dependencies } from './alert-dependencies';
import type { AlertEffects, SavedAlerts } from './alert-effects';
import type { AlertSettings } from './alert-settings';
import { isCollectorCause } from './cause';
import { adoptChildren, releaseChildren } from './child-placement';
import { EffectsDraft } from './effects-draft';
import { EngineClock } from './engine-clock';
import { explain, type OpenProblem } from './explanation';
import { IncidentRegistry } from './incident-registry';
import { Notifier } from './notifier';
import { isNotified, type OpenIncident, type Subject } from './open-incident';
import { coversChild } from './parent-coverage';
import { type Covers, Parents } from './parents';
import { Reachability } from './reachability';
import { endOnceResolved } from './silence-end';
import { SilenceWatch } from './silence-watch';
import { SubjectRegistry } from './subject-registry';
import type { SilenceSuppression, Suppression } from './suppression';

export interface AlertEngineOptions {
  readonly settings: AlertSettings;
  /** The previous engine's state; absent on a first start. */
  readonly saved?: SavedAlerts;
  /** Generates incident IDs. By default, numbering continues from the saved state. */
  readonly newId?: () => string;
}

/**
 * Observations are batched for this long, because each evaluation scans the affected incidents in
 * full.
 */
const OBSERVE_MS = 1_000;

/**
 * Decides on notifications by comparing each subject's status with each channel's notification log.
 * Callers supply the time, and it does nothing between calls.
 */
export class AlertEngine {
  readonly #clock: EngineClock;
  readonly #subjects = new SubjectRegistry();
  readonly #incidents: IncidentRegistry;
  readonly #notifier: Notifier;
  readonly #reach: Reachability;
  readonly #parents: Parents;
  #needs: Dependencies;
  #settings: AlertSettings;
  #silences: SilenceWatch;
  /** Settings may list ended silences long afterwards, since agents keep the server's last copy. */
  readonly #endedSilences: Set<string>;
  /** Set when a change affects all incidents. */
  #isAllDue = true;
  #nextMs = 0;

  constructor({ settings, saved, newId }: AlertEngineOptions) {
    this.#settings = settings;
    this.#clock = new EngineClock(saved);
    this.#notifier = new Notifier(settings, saved?.channels ?? [], (keys) =>
      this.#parents.behind(keys),
    );
    this.#endedSilences = new Set(saved?.endedSilenceIds);
    this.#silences = this.#watchSilences();
    this.#reach = new Reachability(settings.fleet.relays);
    this.#incidents = new IncidentRegistry(saved, newId);
    for (const incident of this.#incidents.all()) this.#subjects.restore(incident);
    for (const subject of this.#subjects.all()) {
      const { kind, nodeId } = subject.condition;
      if (kind === 'node' && !subject.isGone) this.#reach.nodes.restore(nodeId ?? '', subject);
    }
    this.#needs = this.#readNeeds();
    this.#parents = new Parents(this.#subjects, settings.fleet.children);
  }

  /** When to advance next; null to wait for an observation. */
  get nextMs(): number | null {
    return this.#nextMs === Number.POSITIVE_INFINITY ? null : this.#nextMs;
  }

  /** Records current subject states. Subjects that have never failed cost nothing. */
  observe(conditions: readonly Condition[], wallMs: number): void {
    const nowMs = this.#read(wallMs);
    for (const condition of conditions) this.#observe(condition, nowMs);
  }

  #observe(condition: Condition, nowMs: number): void {
    const known = this.#subjects.find(condition.key);
    const [before, observed] = [known?.condition, known?.observed];
    const subject = this.#subjects.note(condition, nowMs, this.#parents.isChild(condition.key));
    if (subject !== undefined || known?.observed !== observed || known?.incident?.dueMs === 0)
      this.#nextMs = Math.min(this.#nextMs, nowMs + OBSERVE_MS);
    if (subject === undefined) return;
    const { nodeId } = condition;
    const isNode = condition.kind === 'node';
    if (isNode && this.#reach.nodes.note(nodeId ?? '', subject.condition, nowMs)) {
      this.#isAllDue = true;
    }
    if (this.#needs.note(subject.condition, nowMs)) this.#isAllDue = true;
    subject.incident?.change(subject);
    if (before !== undefined) subject.incident?.reviewAcknowledgement(subject.condition, before);
  }

  /**
   * Removes subjects that are no longer monitored, and notifies channels that their problems ended.
   */
  forget(keys: readonly string[], wallMs: number): void {
    const nowMs = this.#read(wallMs);
    for (const key of keys) {
      const subject = this.#subjects.find(key);
      if (subject === undefined || subject.condition.severity === 'ok') continue;
      const isSideEffect = this.#isSideEffect(subject);
      const { order: _, isMissing: __, ...condition } = subject.condition;
      const ended = { severity: 'ok', isFlapping: false, text: 'no longer monitored' } as const;
      this.observe([{ ...condition, ...ended, sinceMs: nowMs }], nowMs);
      subject.isGone = true;
      if (isSideEffect) this.#dismiss(subject);
      if (condition.kind === 'node') this.#reach.nodes.forget(condition.nodeId ?? '');
      this.#needs.forget(key);
    }
  }

  /** Whether it is only an unsent consequence of another problem in its incident. */
  #isSideEffect(subject: Subject): boolean {
    const { condition, incident } = subject;
    if (incident === null || incident.subjects.size === 1 || isNotified(subject)) return false;
    if (condition.neverWorked) return isCollectorCause(incident.cause);
    return incident.symptomsLike(condition).length > 0;
  }

  /** Its removal says nothing about whether the fault recovered. */
  #dismiss(subject: Subject): void {
    subject.incident?.remove(subject, `${subjectName(subject.condition)} no longer applies`);
    this.#subjects.remove(subject);
  }

  configure(settings: AlertSettings, wallMs: number): void {
    this.#nextMs = this.#read(wallMs);
    this.#settings = settings;
    this.#notifier.configure(settings);
    this.#silences = this.#watchSilences();
    this.#reach.relays = settings.fleet.relays;
    this.#needs = this.#readNeeds();
    this.#parents.configure(settings.fleet.children);
    this.#isAllDue = true;
  }

  /** The keys of parents whose next result a failed child waits for. */
  awaitedParents(wallMs: number): ReadonlySet<string> {
    return this.#parents.awaited(this.#read(wallMs));
  }

  /** Records when parents were last known not to have failed, by key. */
  confirmParents(confirmedMs: ReadonlyMap<string, number>, wallMs: number): void {
    const nowMs = this.#read(wallMs);
    for (const [key, atMs] of confirmedMs) this.#parents.confirm(key, Math.min(atMs, nowMs));
    if (confirmedMs.size > 0) this.#nextMs = nowMs;
  }

  /** The keys of children whose parent has just recovered, which need a new result. */
  returningChildren(): readonly string[] {
    return this.#parents.returning();
  }

  /**
   * @param ack null removes the acknowledgement
   * @returns false if the incident does not exist or has fully recovered
   */
  acknowledge(incidentId: string, ack: Acknowledgement | null, wallMs: number): boolean {
    const nowMs = this.#read(wallMs);
    const incident = this.#incidents.find(incidentId);
    if (incident === undefined || incident.closedMs !== null) return false;
    incident.setAcknowledgement(ack);
    this.#nextMs = nowMs;
    return true;
  }

  /** Processes all due work. */
  advance(wallMs: number): AlertEffects {
    const nowMs = this.#read(wallMs);
    const effects = new EffectsDraft(nowMs, this.#settings.fleet.relays);
    if (this.#silences.look(nowMs)) this.#isAllDue = true;
    if (this.#reach.nodes.look(nowMs)) this.#isAllDue = true;
    if (this.#needs.look(nowMs)) this.#isAllDue = true;
    this.#notifier.refresh(nowMs);
    if (this.#parents.review(this.#covers, nowMs)) this.#isAllDue = true;
    if (this.#isAllDue || this.#subjects.hasNew) this.#join(nowMs);
    for (const incident of this.#incidents.all()) {
      if (this.#isAllDue || incident.dueMs <= nowMs) this.#evaluate(incident, nowMs);
    }
    this.#isAllDue = false;
    this.#notifier.sendDue(this.#suppressions, this.#reach.nodesDown, effects);
    const silenceMs = this.#endSilences(effects);
    for (const incident of this.#incidents.all()) effects.write(incident);
    for (const incident of this.#incidents.finalize(nowMs, (one) =>
      this.#notifier.hasPendingRecovery(one, nowMs),
    )) {
      this.#subjects.release(incident);
      this.#notifier.forget(incident);
      effects.write(incident, true);
    }
    this.#nextMs = this.#findNextMs(nowMs, silenceMs);
    return effects.take();
  }

  /** Open problems, worst first, with the reason for any unsent notification. */
  problems(wallMs: number): readonly OpenProblem[] {
    const nowMs = this.#read(wallMs);
    return [...this.#subjects.all()]
      .filter(({ condition }) => condition.severity !== 'ok')
      .map((subject) => this.#explain(subject, nowMs))
      .sort((one, other) => byWorst(one.condition.severity, other.condition.severity));
  }

  /** @returns undefined if the subject is OK */
  problem(key: string, wallMs: number): OpenProblem | undefined {
    const nowMs = this.#read(wallMs);
    const subject = this.#subjects.find(key);
    if (subject === undefined || subject.condition.severity === 'ok') return undefined;
    return this.#explain(subject, nowMs);
  }

  #read(wallMs: number): number {
    return this.#clock.read(wallMs, (byMs) => {
      this.#subjects.shift(byMs);
      for (const incident of this.#incidents.all()) incident.shift(byMs);
      this.#notifier.shift(byMs);
      this.#reach.nodes.shift(byMs);
      this.#needs.shift(byMs);
      this.#parents.shift(byMs);
      this.#isAllDue = true;
    });
  }

  #watchSilences(): SilenceWatch {
    const { silences } = this.#settings;
    return new SilenceWatch(silences.filter(({ id }) => !this.#endedSilences.has(id)));
  }

  /** Builds dependencies from current and recent failures. */
  #readNeeds(): Dependencies {
    const needs = new Dependencies(this.#settings.fleet.roles);
    for (const subject of this.#subjects.all()) {
      if (!subject.isGone) needs.restore(subject);
    }
    return needs;
  }

  /** A hidden check or child may be failing because of its node or parent, so it opens no incident. */
  #join(nowMs: number): void {
    const isHidden = (one: Condition) =>
      isLikeCheck(one)
        ? this.#reach.hiding(one) !== null
        : this.#parents.find(one.key) !== undefined;
    const neededBy = (subject: Subject) => this.#needs.explaining(subject)?.role ?? null;
    releaseChildren(this.#parents, this.#subjects);
    this.#incidents.join(this.#subjects.takeUnassigned(isHidden), neededBy, nowMs);
    adoptChildren(this.#parents, this.#subjects);
  }

  readonly #covers: Covers = (parent, outage, child) =>
    coversChild(parent, outage, child, {
      routing: this.#notifier.routing,
      silences: this.#silences,
      reach: this.#reach,
      hasChannels: Object.keys(this.#settings.channels).length > 0,
    });

  #evaluate(incident: OpenIncident, nowMs: number): void {
    incident.refresh(nowMs);
    incident.dueMs = Math.min(
      this.#notifier.evaluate(incident, this.#suppressions, nowMs),
      incident.ack?.untilMs ?? Number.POSITIVE_INFINITY,
    );
  }

  /** An OK subject can only be hidden: a channel that knows a problem must learn of its end. */
  readonly #holdOf = (subject: Subject): Suppression | null => {
    const { condition, incident } = subject;
    const hidden = this.#parents.find(condition.key)?.hold ?? this.#reach.hiding(condition);
    if (hidden !== null || condition.severity === 'ok') return hidden;
    const explained = this.#needs.explaining(subject);
    if (explained !== null) return explained;
    const silence = this.#silenceOf(subject);
    if (silence !== null) return silence;
    const ack = incident?.ack ?? null;
    if (ack === null) return null;
    return { by: 'acknowledgement', who: ack.by, comment: ack.comment, untilMs: ack.untilMs };
  };

  readonly #silenceOf = ({ condition }: Subject): SilenceSuppression | null => {
    const held = this.#silences.matchingSilence(condition);
    if (held === undefined) return null;
    const { id, kind, createdBy, reason } = held.silence;
    return { by: 'silence', silenceId: id, kind, who: createdBy, reason, untilMs: held.untilMs };
  };

  readonly #suppressions = { holdOf: this.#holdOf, silenceOf: this.#silenceOf };

  #explain(subject: Subject, nowMs: number): OpenProblem {
    return explain(subject, {
      routing: this.#notifier.routing,
      holdOf: this.#holdOf,
      dueMsOf: (channelId, incidentId) => this.#notifier.dueMsOf(channelId, incidentId),
      nowMs,
    });
  }

  /** @returns the next time that a silence may end automatically */
  #endSilences(effects: EffectsDraft): number {
    let nextMs = Number.POSITIVE_INFINITY;
    for (const silence of this.#silences.expiringOnRecovery()) {
      const endMs = endOnceResolved(silence, this.#subjects.all());
      if (endMs === null) continue;
      if (endMs > effects.nowMs) {
        nextMs = Math.min(nextMs, endMs);
        continue;
      }
      this.#silences.end(silence.id);
      this.#endedSilences.add(silence.id);
      effects.endSilence(silence.id);
    }
    return nextMs;
  }

  #findNextMs(nowMs: number, silenceMs: number): number {
    let nextMs = Math.min(
      silenceMs,
      this.#silences.nextMs,
      this.#reach.nodes.nextMs,
      this.#needs.nextMs,
      this.#parents.nextMs,
      this.#incidents.nextMs(nowMs),
      this.#notifier.nextMs(nowMs),
    );
    for (const { dueMs } of this.#incidents.all()) nextMs = Math.min(nextMs, dueMs);
    return nextMs;
  }
}

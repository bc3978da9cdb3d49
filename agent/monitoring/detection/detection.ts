import { definitionFingerprints } from '@/agent/packs/definition-fingerprint';
import { findDefinition } from '@/agent/packs/find-definition';
import { type LoadFailureOf, NO_LOAD_FAILURE } from '@/agent/packs/load-failure';
import type { Pack, PackFile } from '@/agent/packs/pack-tree';
import { parameterScope } from '@/agent/packs/parameter-scope';
import { type CollectorTiming, RunSchedule } from '@/agent/platform/run-schedule';
import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import type { CollectorState } from '@/common/fleet/collector';
import type {
  DetectorDescriptor,
  DetectorExplanation,
  GroupChange,
  GroupMembership,
} from '@/common/monitoring/detection';
import type { Evaluator } from '../expression/evaluator';
import { isNever, watchInputs } from '../expression/inputs';
import { compileDetector } from './compiled-detector';
import { DetectorEntry } from './detector-entry';
import { type Detected, evaluateDetector, explainGroup } from './evaluate-detector';
import type { NodeGroups } from './node-groups';

export interface DetectionDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly evaluator: Pick<Evaluator, 'language' | 'surroundings' | 'markOf'>;
  /** `undefined` for an unknown collector. */
  readonly collectorState: (name: string) => CollectorState | undefined;
  readonly groups: NodeGroups;
  /** Called when a detector's status changes. */
  readonly onChange: () => void;
}

/** The parts of a pack that detectors use. */
export type DetectorPack = Pick<Pack, 'name' | 'parameters'> & {
  readonly files: Pick<Pack['files'], 'detectors'>;
};

/** The result of a manual run. */
export interface DetectorRun {
  readonly card: DetectorDescriptor;
  /** The newly detected groups. */
  readonly added: readonly string[];
}

/** A collector in one of these states may produce data later. */
const UNSETTLED: readonly (CollectorState | undefined)[] = ['pending', 'error'];

/** Runs the detectors that assign this host to groups. */
export class Detection {
  readonly #deps: DetectionDeps;
  readonly #entries = new Map<string, DetectorEntry>();
  readonly #running = new Map<string, Promise<void>>();
  readonly #schedule: RunSchedule;
  #marks: ReadonlyMap<string, string> | undefined;
  readonly #changed = new Set<string>();
  #stopped = false;

  constructor(deps: DetectionDeps) {
    const { clock, random } = deps;
    this.#deps = deps;
    this.#schedule = new RunSchedule({ clock, random, run: (id) => this.#runIfChanged(id) });
  }

  /**
   * Replaces all detectors with those of these packs. Existing ones keep their state, and invalid
   * ones are logged and skipped. A removed detector's groups are removed too, while one that
   * stops loading keeps them.
   */
  load(packs: readonly DetectorPack[], failureOf: LoadFailureOf = NO_LOAD_FAILURE): void {
    const before = new Map(this.#entries);
    this.#entries.clear();
    for (const pack of packs) {
      for (const file of pack.files.detectors) if (file.enabled) this.#add(file, pack, before);
    }
    this.#forgetGone(failureOf);
    const markOf = definitionFingerprints(packs);
    this.#noteChanges(
      new Map([...this.#entries].map(([id, { detector }]) => [id, markOf(detector.file)])),
    );
    this.#schedule.replace(
      [...this.#entries.values()].map(({ detector }) => ({
        id: detector.id,
        collectors: detector.collectors,
        intervalMs: detector.definition.intervalMs,
        mark: markOf(detector.file),
      })),
    );
  }

  /** The detectors that a reload added or changed, and that have no result yet. */
  pending(): readonly string[] {
    return [...this.#changed].filter((id) => this.#entries.has(id));
  }

  #noteChanges(marks: ReadonlyMap<string, string>): void {
    for (const [id, mark] of marks)
      if (this.#marks && this.#marks.get(id) !== mark) this.#changed.add(id);
    this.#marks = marks;
  }

  stop(): void {
    this.#stopped = true;
    this.#schedule.stop();
  }

  /** Call when a collector's data is updated or removed. */
  collectorRan(name: string, timing?: CollectorTiming): void {
    this.#schedule.collectorRan(name, timing);
  }

  /** @param listener called when the node joins or leaves a group; must not throw */
  onGroupChange(listener: (change: GroupChange) => void): void {
    this.#deps.groups.onChange(listener);
  }

  memberships(): readonly GroupMembership[] {
    return this.#deps.groups.memberships();
  }

  descriptors(): readonly DetectorDescriptor[] {
    return [...this.#entries.values()].map((entry) => this.#descriptor(entry));
  }

  /** The detectors that assigned groups and now end with an error. */
  failing(): readonly DetectorDescriptor[] {
    return [...this.#entries.values()]
      .filter(({ state }) => state === 'error')
      .map((entry) => this.#descriptor(entry))
      .filter(({ gives }) => gives.length > 0);
  }

  /**
   * Runs one detector now, or all.
   * @param name `system.os`, or `os` if unambiguous
   * @throws {AppError} NOT_FOUND
   */
  async run(name?: string): Promise<readonly DetectorRun[]> {
    const entries = name === undefined ? [...this.#entries.values()] : [this.#find(name)];
    const before = entries.map(({ giver }) => this.#deps.groups.of(giver));
    await Promise.all(entries.map(({ detector }) => this.#run(detector.id)));
    return entries.map((entry, at) => {
      const descriptor = this.#descriptor(entry);
      return {
        card: descriptor,
        added: descriptor.gives.filter((group) => !before[at]?.includes(group)),
      };
    });
  }

  /** @throws {AppError} NOT_FOUND */
  async explain(name: string): Promise<DetectorExplanation> {
    const entry = this.#find(name);
    const { condition, groups } = entry.detector;
    const around = this.#surroundings(entry);
    return {
      condition: await condition.explain(around),
      groups: groups.map((template) => explainGroup(template, around)),
      card: this.#descriptor(entry),
    };
  }

  #add(file: PackFile, pack: DetectorPack, before: ReadonlyMap<string, DetectorEntry>): void {
    try {
      const detector = compileDetector(file, this.#deps.evaluator.language);
      const entry = new DetectorEntry(detector, parameterScope(pack), this.#at());
      const known = before.get(detector.id);
      if (known !== undefined) entry.resume(known);
      this.#entries.set(detector.id, entry);
    } catch (error) {
      if (!AppError.is(error)) throw error;
      this.#deps.log.error('failed to load detector', { reason: error.message });
    }
  }

  #find(name: string): DetectorEntry {
    return findDefinition(this.#entries, 'detector', name);
  }

  #runIfChanged(id: string): void {
    if (!this.#entries.get(id)?.isCurrent()) void this.#run(id);
  }

  /** Concurrent calls for a detector share the run in progress. */
  #run(id: string): Promise<void> {
    const inFlight = this.#running.get(id);
    if (inFlight !== undefined) return inFlight;
    const run = this.#runOnce(id).finally(() => this.#running.delete(id));
    this.#running.set(id, run);
    return run;
  }

  async #runOnce(id: string): Promise<void> {
    const entry = this.#entries.get(id);
    if (entry === undefined || this.#stopped) return;
    try {
      const isUnchanged = watchInputs(entry.detector.inputs, this.#deps.evaluator.markOf);
      const detected = await evaluateDetector(entry.detector, this.#surroundings(entry));
      if (this.#entries.get(id) === entry && !this.#stopped)
        this.#take(entry, detected, isUnchanged);
    } catch (error) {
      this.#deps.log.error('a detector failed', { detector: id, reason: messageOf(error) });
    }
  }

  #take(entry: DetectorEntry, detected: Detected, isUnchanged: () => boolean): void {
    const { detector, giver } = entry;
    const before = entry.state;
    const reasonBefore = entry.reason;
    const states = [...detector.collectors].map(this.#deps.collectorState);
    // A condition may test for a missing value, and be false only for that reason.
    const mayGiveMore = detected.isPartial || detected.state === 'not-matched';
    const isEarly = mayGiveMore && states.includes('pending');
    const isUnsettled =
      detected.state === 'error' ||
      detected.isInterrupted === true ||
      (mayGiveMore && states.some((state) => UNSETTLED.includes(state)));
    const finding = { ...detected, isEarly, isUnsettled };
    entry.isCurrent = isUnsettled ? isNever : isUnchanged;
    const gives = entry.take(finding, this.#deps.groups.of(giver), this.#at());
    if (entry.state !== before && entry.state === 'error') {
      this.#deps.log.warn('detector is failing', { detector: detector.id, reason: entry.reason });
    }
    if (isEarly) this.#schedule.tryAgain(detector.id);
    this.#deps.groups.give(giver, gives);
    const isFirst = !isEarly && this.#changed.delete(detector.id);
    if (isFirst || entry.state !== before || entry.reason !== reasonBefore) this.#deps.onChange();
  }

  #forgetGone(failureOf: LoadFailureOf): void {
    const { groups } = this.#deps;
    for (const giver of groups.givers()) {
      const { source, detector } = giver;
      const isGone = detector !== '' && this.#entries.get(detector)?.giver.source !== source;
      if (isGone && failureOf(detector) === undefined) groups.give(giver, []);
    }
  }

  #descriptor(entry: DetectorEntry): DetectorDescriptor {
    return entry.descriptor(this.#deps.groups.of(entry.giver));
  }

  #surroundings({ parameters }: DetectorEntry) {
    return this.#deps.evaluator.surroundings({ parameters });
  }

  #at() {
    const { clock } = this.#deps;
    return { nowMs: clock.nowMs(), wallMs: clock.wallMs() };
  }
}

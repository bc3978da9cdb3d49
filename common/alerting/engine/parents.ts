import { type Condition, subjectName } from '../alert';
import { EXPLAINS_MS } from './alert-dependencies';
import type { ChildLink } from './alert-settings';
import type { Subject } from './open-incident';
import { type Outage, OutageRegistry } from './outage-registry';
import type { SubjectRegistry } from './subject-registry';
import type { Suppression } from './suppression';

/** A failed child waits at most this long for a result of its parents. */
export const PARENT_WAIT_MS = 300_000;

/** Why a failed child is not notified. */
export interface ChildHold {
  readonly hold: Extract<Suppression, { by: 'unreachable' | 'parent-check' }>;
  /** The failed parent whose incident it belongs to. Absent while it waits for a result. */
  readonly parent?: Subject | undefined;
}

/** Whether people know, or will know, about a parent's failure. */
export type Covers = (parent: Subject, outage: Outage, child: Subject) => boolean;

/** Finds the nodes and monitors that are unreachable because all of their parents have failed. */
export class Parents {
  readonly #subjects: SubjectRegistry;
  /** Parents precede their children. */
  #links: readonly ChildLink[] = [];
  #parentKeys: ReadonlySet<string> = new Set();
  #childKeys: ReadonlySet<string> = new Set();
  readonly #outages = new OutageRegistry();
  /** When each parent was last known not to have failed. */
  readonly #confirmedMs = new Map<string, number>();
  #holds: ReadonlyMap<string, ChildHold> = new Map();

  constructor(subjects: SubjectRegistry, links: readonly ChildLink[] = []) {
    this.#subjects = subjects;
    this.configure(links);
    // The first review ends the outages that are over, which restores their grace periods.
    for (const key of this.#parentKeys) {
      const subject = subjects.find(key);
      if (subject?.condition.severity !== 'ok' || subject.condition.isAgentStopped) continue;
      if (subject.worst !== 'critical' && !subject.condition.isUnreachable) continue;
      const startMs = subject.incident?.openedMs ?? subject.changedMs;
      this.#outages.note(key, { ...subject.condition, severity: 'critical' }, startMs);
    }
  }

  configure(links: readonly ChildLink[] = []): void {
    this.#links = parentsFirst(links);
    const parentKeys = new Set(this.#links.flatMap(({ parents }) => parents));
    for (const key of this.#parentKeys) {
      if (parentKeys.has(key)) continue;
      this.#outages.forget(key);
      this.#confirmedMs.delete(key);
    }
    this.#parentKeys = parentKeys;
    this.#childKeys = new Set(this.children());
  }

  isChild(key: string): boolean {
    return this.#childKeys.has(key);
  }

  /** As of the last review. */
  find(key: string): ChildHold | undefined {
    return this.#holds.get(key);
  }

  /** The keys of all children, each after its parents. */
  children(): readonly string[] {
    return this.#links.map(({ key }) => key);
  }

  confirm(key: string, atMs: number): void {
    if (this.#parentKeys.has(key)) this.#confirmedMs.set(key, atMs);
  }

  /** The parents that have had no result since a child failed. */
  awaited(nowMs: number): ReadonlySet<string> {
    const awaited = new Set<string>();
    for (const { key, parents } of this.#links) {
      const child = this.#subjects.find(key);
      if (child === undefined || !isSilent(child.condition)) continue;
      for (const parent of this.#unconfirmed(child, parents, nowMs)) awaited.add(parent);
    }
    return awaited;
  }

  /** The children that are still failing in the grace period after a parent's recovery. */
  returning(): readonly string[] {
    return [...this.#holds].flatMap(([key, { hold }]) =>
      hold.by === 'unreachable' && hold.untilMs !== null ? [key] : [],
    );
  }

  /** The names of everything that these failed parents cut off, whether it has failed yet or not. */
  behind(keys: readonly string[]): readonly string[] {
    const isFailing = (key: string): boolean => this.#outages.find(key)?.untilMs === null;
    const cut = new Set(keys.filter(isFailing));
    const names: string[] = [];
    for (const { key, name, parents } of cut.size === 0 ? [] : this.#links) {
      if (cut.has(key) || !parents.some((one) => cut.has(one))) continue;
      if (!parents.every((one) => cut.has(one) || isFailing(one))) continue;
      cut.add(key);
      names.push(name);
    }
    return names.sort();
  }

  /** @returns whether any child's suppression changed */
  review(covers: Covers, nowMs: number): boolean {
    const before = this.#holds;
    const holds = new Map<string, ChildHold>();
    this.#holds = holds;
    const untracked = new Set(this.#parentKeys);
    for (const { key, parents } of this.#links) {
      for (const parent of parents.filter((one) => untracked.delete(one)))
        this.#track(parent, nowMs);
      const child = this.#subjects.find(key);
      if (child === undefined || !isSilent(child.condition)) continue;
      const held =
        this.#unreachable(child, parents, covers) ?? this.#waiting(child, parents, nowMs);
      if (held !== undefined) holds.set(key, held);
    }
    return (
      holds.size !== before.size || [...holds].some(([key, one]) => !isSame(one, before.get(key)))
    );
  }

  /** When the next wait or grace period ends. */
  get nextMs(): number {
    let nextMs = Number.POSITIVE_INFINITY;
    for (const { hold } of this.#holds.values()) nextMs = Math.min(nextMs, hold.untilMs ?? nextMs);
    return nextMs;
  }

  /** Adjusts timestamps after a backward clock step. */
  shift(byMs: number): void {
    this.#outages.shift(byMs);
    this.#confirmedMs.clear();
  }

  /** Records the start or end of a parent's outage. An unreachable parent has failed too. */
  #track(key: string, nowMs: number): void {
    const parent = this.#subjects.find(key);
    if (parent === undefined || parent.isGone) {
      this.#outages.forget(key);
      return;
    }
    const { condition, changedMs } = parent;
    const isFailed = isDown(condition) || this.find(key)?.hold.by === 'unreachable';
    this.#outages.note(key, { ...condition, severity: isFailed ? 'critical' : 'ok' }, changedMs);
    if ((this.#outages.find(key)?.untilMs ?? Number.POSITIVE_INFINITY) <= nowMs)
      this.#outages.forget(key);
  }

  #unreachable(child: Subject, parents: readonly string[], covers: Covers): ChildHold | undefined {
    const failed = parents.flatMap((key) => {
      const [parent, outage] = [this.#subjects.find(key), this.#outages.find(key)];
      return parent && outage ? [{ parent, outage, above: this.find(key)?.hold }] : [];
    });
    if (failed.length < parents.length) return undefined;
    const startMs = Math.min(child.changedMs, child.condition.sinceMs);
    if (failed.every(({ outage }) => startMs - outage.changedMs >= EXPLAINS_MS)) return undefined;
    const cause = failed.find(
      ({ parent, outage, above }) => above?.by === 'unreachable' || covers(parent, outage, child),
    );
    if (cause === undefined) return undefined;
    const ends = failed.flatMap(
      ({ outage, above }) =>
        outage.untilMs ?? (above?.by === 'unreachable' ? above.untilMs : null) ?? [],
    );
    const { parent, above } = cause;
    const name = above?.by === 'unreachable' ? above.parent : displayName(parent.condition);
    const untilMs = ends.length === 0 ? null : Math.min(...ends);
    return { hold: { by: 'unreachable', parent: name, untilMs }, parent };
  }

  #waiting(child: Subject, parents: readonly string[], nowMs: number): ChildHold | undefined {
    const untilMs = child.changedMs + PARENT_WAIT_MS;
    const isWaiting =
      this.#unconfirmed(child, parents, nowMs).length > 0 ||
      (nowMs < untilMs && parents.every((key) => this.find(key)?.hold.by === 'parent-check'));
    return isWaiting ? { hold: { by: 'parent-check', untilMs } } : undefined;
  }

  /** One parent that worked after the child failed is enough. */
  #unconfirmed({ changedMs }: Subject, parents: readonly string[], nowMs: number): string[] {
    if (nowMs >= changedMs + PARENT_WAIT_MS) return [];
    const open = parents.filter(
      (key) => this.#subjects.find(key)?.condition.severity !== 'critical',
    );
    const isConfirmed = (key: string): boolean =>
      (this.#confirmedMs.get(key) ?? 0) >= changedMs && this.find(key)?.hold.by !== 'parent-check';
    return open.some(isConfirmed) ? [] : open;
  }
}

/** The name of a node, or the title of a monitor. */
export function displayName(condition: Condition): string {
  return subjectName(condition) || condition.nodeName;
}

/** A host whose agent has stopped still forwards traffic. */
function isDown({ severity, isAgentStopped }: Condition): boolean {
  return severity === 'critical' && !isAgentStopped;
}

/** Whether a broken path could explain the problem. A monitor's warning is a response. */
function isSilent({ kind, severity, neverWorked, hasResponded }: Condition): boolean {
  if (severity === 'ok' || neverWorked || hasResponded) return false;
  return kind === 'node' || severity !== 'warning';
}

function isSame(one: ChildHold, other: ChildHold | undefined): boolean {
  return (
    one.parent === other?.parent &&
    one.hold.by === other?.hold.by &&
    one.hold.untilMs === other.hold.untilMs
  );
}

/** Omits what is in or behind a cycle, which a rollback can create, so that it alerts normally. */
function parentsFirst(links: readonly ChildLink[]): readonly ChildLink[] {
  const unplaced = new Map(links.map((link) => [link.key, link]));
  const ordered: ChildLink[] = [];
  for (let count = -1; count < ordered.length;) {
    count = ordered.length;
    for (const link of unplaced.values()) {
      if (link.parents.some((key) => unplaced.has(key))) continue;
      unplaced.delete(link.key);
      ordered.push(link);
    }
  }
  return ordered;
}

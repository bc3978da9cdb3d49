import { type Condition, isWorse, type Severity } from '@/common/alerting/alert';
import { checkOf, HOUR, nodeOf, SECOND } from './fleet';
import { nameOf } from './notified-log';
import { RELAYS } from './plans';

const GRACE = 90 * SECOND;

const NODES = [
  { name: 'gw', zone: 'lan', groups: ['linux'] },
  { name: 'n1', zone: 'lan', groups: ['linux', 'db'] },
  { name: 'n2', zone: 'lan', groups: ['linux'] },
  { name: 'x1', zone: 'dmz', groups: ['linux', 'db'] },
] as const;

/** Causes that the memory checks may share, besides being the same check. */
const CAUSES = {
  gw: [],
  n1: ['change:agent-started@1', 'role:linux.base'],
  n2: ['change:agent-started@1'],
  x1: ['role:linux.base'],
};

/** A few nodes and their checks, with actual and reported status. */
export class WatchedFleet {
  readonly #truth = new Map<string, Condition>();
  readonly #heard = new Map<string, Condition>();
  readonly #returnedMs = new Map<string, number>();
  /** When the current severity was reported. */
  readonly #changedMs = new Map<string, number>();
  /** When each healthy subject was last reported as failing. */
  readonly #endedMs = new Map<string, number>();
  #late: Condition[] = [];
  #order = 0;
  readonly #subjects: readonly Condition[] = NODES.flatMap(({ name, zone, groups }) => [
    nodeOf(name, 'ok', { zone, groups }),
    checkOf(name, 'linux.disks', 'ok', { zone, groups, causes: ['role:linux.base'] }),
    checkOf(name, 'linux.memory', 'ok', { zone, groups, causes: CAUSES[name] }),
  ]).concat(['/', '/my data'].map((item) => checkOf('n2', 'linux.inodes', 'ok', { item })));
  /** Names of the subjects that were removed while failing, and have not reported since. */
  readonly removed = new Set<string>();
  readonly #worked = new Set<string>();

  get truth(): readonly Condition[] {
    return [...this.#truth.values()];
  }

  get heard(): readonly Condition[] {
    return [...this.#heard.values()];
  }

  at(index: number): Condition {
    const subject = this.#subjects[index % this.#subjects.length];
    if (subject === undefined) throw new Error('there is no such subject');
    return this.#truth.get(subject.key) ?? subject;
  }

  /** @returns the updates delivered immediately */
  set(
    subject: Condition,
    state: { readonly severity: Severity | 'ok'; readonly isFlapping: boolean },
    nowMs: number,
  ): Condition {
    if (state.severity !== 'unknown') this.#worked.add(subject.key);
    const neverWorked = subject.item !== undefined && !this.#worked.has(subject.key);
    const condition = { ...subject, ...state, neverWorked, sinceMs: nowMs, order: ++this.#order };
    this.#truth.set(subject.key, condition);
    return condition;
  }

  delay(condition: Condition): void {
    this.#late.push(condition);
  }

  /** Returns delayed updates in reverse order. */
  takeLate(): readonly Condition[] {
    return this.#late.splice(0).reverse();
  }

  hear(condition: Condition, nowMs: number): void {
    const known = this.#heard.get(condition.key);
    if ((known?.order ?? 0) >= (condition.order ?? 0)) return;
    this.#heard.set(condition.key, condition);
    this.removed.delete(nameOf(condition));
    if (known?.severity !== condition.severity) this.#changedMs.set(condition.key, nowMs);
    if (condition.severity !== 'ok') this.#endedMs.delete(condition.key);
    else if ((known?.severity ?? 'ok') !== 'ok') this.#endedMs.set(condition.key, nowMs);
    if (condition.kind !== 'node') return;
    const wasDown = (known?.severity ?? 'ok') !== 'ok';
    if (condition.severity !== 'ok') this.#returnedMs.delete(condition.nodeName);
    else if (wasDown) this.#returnedMs.set(condition.nodeName, nowMs);
  }

  /** @returns the keys no longer monitored, including all checks of a removed node */
  remove(subject: Condition): readonly string[] {
    const keys = this.#subjects
      .filter(({ key, nodeName }) =>
        subject.kind === 'node' ? nodeName === subject.nodeName : key === subject.key,
      )
      .map(({ key }) => key);
    for (const key of keys) {
      const last = this.#heard.get(key);
      if (last !== undefined && last.severity !== 'ok') this.removed.add(nameOf(last));
      this.#truth.delete(key);
      this.#heard.delete(key);
    }
    this.#late = this.#late.filter(({ key }) => !keys.includes(key));
    if (subject.kind === 'node') this.#returnedMs.delete(subject.nodeName);
    return keys;
  }

  setBack(byMs: number): void {
    for (const times of [this.#returnedMs, this.#endedMs, this.#changedMs]) {
      for (const [name, atMs] of times) times.set(name, atMs - byMs);
    }
  }

  /** Whether its status is observable, rather than masked by another failure. */
  isVisible({ kind, nodeName }: Pick<Condition, 'kind' | 'nodeName'>, nowMs: number): boolean {
    const isBehindRelay = NODES.some(({ name, zone }) => name === nodeName && zone === 'lan');
    const needed = isBehindRelay && !RELAYS.lan.includes(nodeName) ? RELAYS.lan : [];
    return [...needed, ...(kind === 'check' ? [nodeName] : [])].every((name) => {
      const isUp = (this.#heard.get(`node:${name}`)?.severity ?? 'ok') === 'ok';
      return isUp && nowMs - (this.#returnedMs.get(name) ?? -GRACE) >= GRACE;
    });
  }

  /** Whether it is observable and has no other cause. */
  isItsOwn(condition: Condition, nowMs: number): boolean {
    return this.isVisible(condition, nowMs) && this.isExplained(condition, nowMs) === false;
  }

  /** Whether x1 explains the memory problem of n1 or n2; undefined if ambiguous. */
  isExplained({ nodeName, check, severity }: Condition, nowMs: number): boolean | undefined {
    if (check !== 'linux.memory' || !['n1', 'n2'].includes(nodeName)) return false;
    const causes = ['node:x1', 'check:x1:linux.disks'].flatMap((key) => this.#heard.get(key) ?? []);
    const isClear = causes.every(({ key, isFlapping }) => {
      const isFresh = nowMs - (this.#endedMs.get(key) ?? -GRACE) < GRACE;
      return !isFlapping && !isFresh;
    });
    const bad = causes.filter(({ severity: its }) => its !== 'ok' && !isWorse(severity, its));
    if (bad.some(({ key }) => nowMs - (this.#changedMs.get(key) ?? 0) < HOUR)) return true;
    // A problem that started much later is not inhibited.
    if (bad.length > 0) return undefined;
    return isClear ? false : undefined;
  }
}

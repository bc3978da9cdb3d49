import { type Condition, isWorse } from '../alert';
import type { FleetRole } from './alert-settings';
import type { IncidentSubject } from './incident';
import { type Outage, OutageRegistry } from './outage-registry';
import type { Suppression } from './suppression';
import { titleOf } from './title';

type Explained = Extract<Suppression, { by: 'dependency' }>;

/** A problem that starts this long after a dependency failed is assumed to have another cause. */
export const EXPLAINS_MS = 3_600_000;

/** A failing condition and when the engine observed it. */
type FailingSubject = Pick<IncidentSubject, 'condition' | 'changedMs'>;

/** A role across all its members. */
interface Role {
  readonly needs: Set<string>;
  /** Keys of the role's health checks, by node ID. */
  readonly checks: Map<string, readonly string[]>;
}

/**
 * Finds checks that fail because of a required role. A role fails for a node if it fails there or,
 * when the node lacks it, on all of its members. A problem never inhibits a more severe or much
 * later one, because an acknowledgement could then hide it for weeks.
 */
export class Dependencies {
  readonly #roles = new Map<string, Role>();
  /** Roles by the keys of their checks. */
  readonly #rolesOf = new Map<string, string[]>();
  /** Length of each role's longest dependency chain. */
  readonly #heights = new Map<string, number>();
  /** Keys of the items that have failed, by the key of their check. */
  readonly #items = new Map<string, Set<string>>();
  readonly #outages = new OutageRegistry();

  constructor(roles: readonly FleetRole[]) {
    for (const { id, needs, nodeIds, checks } of roles) {
      const role = this.#roles.get(id) ?? { needs: new Set(), checks: new Map() };
      this.#roles.set(id, role);
      for (const need of needs) role.needs.add(need);
      for (const nodeId of nodeIds) this.#add(id, role, { nodeId, checks });
    }
    for (const id of this.#roles.keys()) this.#measure(id);
  }

  /**
   * Records a condition.
   * @returns whether inhibition may have changed
   */
  note(condition: Condition, changedMs: number): boolean {
    if (!this.#isCause(condition)) return false;
    this.#index(condition);
    this.#outages.note(condition.key, condition, changedMs);
    return true;
  }

  restore(subject: IncidentSubject): void {
    const { condition } = subject;
    if (!this.#isCause(condition)) return;
    this.#index(condition);
    this.#outages.restore(condition.key, subject);
  }

  forget(key: string): void {
    this.#outages.forget(key);
  }

  /** @returns whether any cause's grace period has ended */
  look(nowMs: number): boolean {
    return this.#outages.look(nowMs);
  }

  get nextMs(): number {
    return this.#outages.nextMs;
  }

  shift(byMs: number): void {
    this.#outages.shift(byMs);
  }

  explaining(wrong: FailingSubject): Explained | null {
    for (const id of this.#rolesOf.get(checkKeyOf(wrong.condition)) ?? []) {
      for (const need of this.#roles.get(id)?.needs ?? []) {
        const outage = this.#outageOf(need, wrong);
        if (outage === undefined) continue;
        const { condition: cause, untilMs } = outage;
        return { by: 'dependency', role: need, cause: causeWords(cause), untilMs };
      }
    }
    return null;
  }

  #add(id: string, role: Role, { nodeId, checks }: { nodeId: string; checks: readonly string[] }) {
    const keys = checks.map((check) => `check:${nodeId}:${check}`);
    role.checks.set(nodeId, keys);
    for (const key of keys) this.#rolesOf.set(key, [...(this.#rolesOf.get(key) ?? []), id]);
  }

  /** In a dependency cycle, one role is treated as the lowest. */
  #measure(id: string): number {
    const known = this.#heights.get(id);
    if (known !== undefined) return known;
    this.#heights.set(id, 0);
    const below = [...(this.#roles.get(id)?.needs ?? [])].filter((need) => this.#roles.has(need));
    const height = below.length === 0 ? 0 : 1 + Math.max(...below.map((one) => this.#measure(one)));
    this.#heights.set(id, height);
    return height;
  }

  /**
   * A check has the height of its lowest role, and a node is lowest. A cause must be lower than its
   * effect, so every chain ends at a problem that is notified.
   */
  #heightOf(key: string): number {
    const roles = this.#rolesOf.get(key);
    if (roles === undefined) return -1;
    return Math.min(...roles.map((id) => this.#heights.get(id) ?? 0));
  }

  #index(condition: Condition): void {
    if (condition.item === undefined) return;
    const checkKey = checkKeyOf(condition);
    const current = [...(this.#items.get(checkKey) ?? [])].filter((key) => this.#outages.find(key));
    this.#items.set(checkKey, new Set([...current, condition.key]));
  }

  #isCause(condition: Condition): boolean {
    return (
      this.#roles.size > 0 &&
      (condition.kind === 'node' || this.#rolesOf.has(checkKeyOf(condition)))
    );
  }

  #outageOf(need: string, wrong: FailingSubject): Outage | undefined {
    const checks = this.#roles.get(need)?.checks ?? new Map<string, readonly string[]>();
    const nodeId = wrong.condition.nodeId ?? '';
    const own = checks.get(nodeId);
    if (own !== undefined) return this.#outageOn(nodeId, own, wrong);
    let first: Outage | undefined;
    for (const [id, keys] of checks) {
      const outage = this.#outageOn(id, keys, wrong);
      if (outage === undefined) return undefined;
      first ??= outage;
    }
    return first;
  }

  #outageOn(nodeId: string, checks: readonly string[], wrong: FailingSubject): Outage | undefined {
    const height = this.#heightOf(checkKeyOf(wrong.condition));
    return [`node:${nodeId}`, ...checks]
      .filter((one) => this.#heightOf(one) < height)
      .flatMap((one) => [one, ...(this.#items.get(one) ?? [])])
      .map((one) => this.#outages.find(one))
      .find((outage) => outage !== undefined && mayExplain(outage, wrong));
  }
}

function checkKeyOf({ key, nodeId, check, item }: Condition): string {
  return item === undefined ? key : `check:${nodeId}:${check}`;
}

function mayExplain(cause: FailingSubject, { condition, changedMs }: FailingSubject): boolean {
  if (cause.condition.neverWorked) return false;
  const isBadEnough = !isWorse(condition.severity, cause.condition.severity);
  return isBadEnough && changedMs - cause.changedMs < EXPLAINS_MS;
}

function causeWords(condition: Condition): string {
  const { severity, isFlapping } = condition;
  return severity === 'ok' ? '' : titleOf([{ condition, severity, isFlapping }], 'now');
}

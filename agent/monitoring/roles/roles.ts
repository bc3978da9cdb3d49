import { findDefinition } from '@/agent/packs/find-definition';
import type { Pack, PackFile } from '@/agent/packs/pack-tree';
import { parameterScope } from '@/agent/packs/parameter-scope';
import type { Cancel, Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { outranks } from '@/common/base/pack';
import type { RootScope } from '@/common/expression/scope';
import type { CheckReport } from '@/common/monitoring/check-report';
import {
  ROLE_CHECKS_MAX,
  type RoleDescriptor,
  type RoleExplanation,
  type RoleHealth,
} from '@/common/monitoring/role';
import type { Evaluator } from '../expression/evaluator';
import { checkScope, isNamed } from './check-scope';
import { CHECKS_ROOT, type CompiledRole, compileRole } from './compiled-role';
import { type FoundHealth, roleHealth } from './role-health';

export interface RolesDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly evaluator: Pick<Evaluator, 'language' | 'surroundings'>;
  /** The groups that this node is in. */
  readonly groups: () => ReadonlySet<string>;
  readonly checks: () => readonly CheckReport[];
  /** Called when a role's health changes. */
  readonly onChange: () => void;
}

/** The parts of a pack that roles use. */
export type RolePack = Pick<Pack, 'name' | 'parameters'> & {
  readonly files: Pick<Pack['files'], 'roles' | 'checks'>;
};

interface RoleEntry {
  readonly role: CompiledRole;
  /** The IDs of the checks that its condition references. */
  readonly checks: readonly string[];
  readonly parameters: RootScope;
  health: RoleHealth;
  reason: string;
  sinceMs: number;
}

/** The context available while packs are loading. */
interface Known {
  readonly before: ReadonlyMap<string, RoleEntry>;
  readonly reports: readonly CheckReport[];
}

/** Batches changes of several checks. */
const SETTLE_MS = 50;
/** A condition may also depend on data other than checks. */
const LOOK_EVERY_MS = 10_000;

/** This node's roles and their health. */
export class Roles {
  readonly #deps: RolesDeps;
  readonly #entries = new Map<string, RoleEntry>();
  #cancel: Cancel | undefined;
  #dueMs = 0;
  #isLooking = false;
  #stopped = false;

  constructor(deps: RolesDeps) {
    this.#deps = deps;
  }

  /** Replaces all roles with those of these packs. Invalid ones are logged and skipped. */
  load(packs: readonly RolePack[]): void {
    const before = new Map(this.#entries);
    this.#entries.clear();
    const reports = this.#deps.checks();
    for (const pack of packs) {
      for (const file of filesOf(pack)) {
        if (file.enabled) this.#add(file, pack, { before, reports });
      }
    }
    this.look();
  }

  /** Call when a check or the node's groups change. */
  look(): void {
    this.#lookAfter(SETTLE_MS);
  }

  /** Evaluates every role now. */
  async evaluate(): Promise<void> {
    const reports = this.#entries.size === 0 ? [] : this.#deps.checks();
    for (const entry of this.#entries.values()) await this.#lookAt(entry, reports);
  }

  stop(): void {
    this.#stopped = true;
    this.#cancel?.();
  }

  /** The roles that apply to this node. */
  descriptors(): readonly RoleDescriptor[] {
    const groups = this.#deps.groups();
    return [...this.#entries.values()]
      .filter(({ role }) => role.isFor?.(groups) ?? true)
      .map(descriptorOf);
  }

  /** @throws {AppError} NOT_FOUND */
  descriptor(name: string): RoleDescriptor {
    return descriptorOf(findDefinition(this.#entries, 'role', name));
  }

  /** @throws {AppError} NOT_FOUND */
  async explain(name: string): Promise<RoleExplanation> {
    const entry = findDefinition(this.#entries, 'role', name);
    const around = this.#surroundings(entry, this.#deps.checks());
    return { healthyIf: await entry.role.healthyIf.explain(around), card: descriptorOf(entry) };
  }

  #add(file: PackFile, pack: RolePack, { before, reports }: Known): void {
    const { clock, evaluator, log } = this.#deps;
    try {
      const role = compileRole(file, evaluator.language);
      const { health, reason, sinceMs } = before.get(role.id) ?? {
        health: 'unknown',
        reason: 'not evaluated yet',
        sinceMs: clock.wallMs(),
      };
      const parameters = parameterScope(pack);
      const checks = reports.filter((one) => role.paths.some((path) => isNamed(one, path)));
      const ids = checks.map(({ id }) => id).slice(0, ROLE_CHECKS_MAX);
      this.#entries.set(role.id, { role, checks: ids, parameters, health, reason, sinceMs });
    } catch (error) {
      if (!AppError.is(error)) throw error;
      log.error('failed to load role', { reason: error.message });
    }
  }

  #lookAfter(delayMs: number): void {
    const { clock } = this.#deps;
    const dueMs = clock.nowMs() + delayMs;
    if (this.#stopped || (this.#cancel !== undefined && this.#dueMs <= dueMs)) return;
    this.#cancel?.();
    this.#dueMs = dueMs;
    this.#cancel = clock.after(delayMs, () => {
      this.#cancel = undefined;
      // A condition may query the host, which can be slow.
      if (this.#isLooking) this.#lookAfter(SETTLE_MS);
      else void this.#lookAtAll();
    });
  }

  async #lookAtAll(): Promise<void> {
    this.#isLooking = true;
    await this.evaluate();
    this.#isLooking = false;
    if (this.#entries.size > 0) this.#lookAfter(LOOK_EVERY_MS);
  }

  async #lookAt(entry: RoleEntry, reports: readonly CheckReport[]): Promise<void> {
    try {
      const around = this.#surroundings(entry, reports);
      const found = await roleHealth(entry.role, around, reports);
      if (!this.#stopped) this.#take(entry, found);
    } catch (error) {
      this.#deps.log.error('a role failed', { role: entry.role.id, reason: messageOf(error) });
    }
  }

  #take(entry: RoleEntry, { health, reason }: FoundHealth): void {
    const { health: from, reason: reasonBefore } = entry;
    entry.reason = reason;
    if (from === health) {
      if (reason !== reasonBefore) this.#deps.onChange();
      return;
    }
    entry.health = health;
    entry.sinceMs = this.#deps.clock.wallMs();
    this.#deps.onChange();
    this.#deps.log.info('role changed', { role: entry.role.id, from, to: health });
  }

  #surroundings({ parameters }: RoleEntry, reports: readonly CheckReport[]) {
    return this.#deps.evaluator.surroundings({ parameters, [CHECKS_ROOT]: checkScope(reports) });
  }
}

/** If a role and an original-format service share a name, the higher level wins. */
function filesOf({ files }: RolePack): Iterable<PackFile> {
  const services = files.checks.filter(({ root }) => root === 'service');
  const byName = new Map<string, PackFile>();
  for (const file of [...files.roles, ...services]) {
    const other = byName.get(file.name);
    if (other === undefined || outranks(file.level, other.level)) byName.set(file.name, file);
  }
  return byName.values();
}

function descriptorOf({ role, checks, health, reason, sinceMs }: RoleEntry): RoleDescriptor {
  const { id, file, definition } = role;
  return {
    id,
    pack: file.pack,
    level: file.level,
    path: file.path,
    summary: definition.summary,
    group: definition.group ?? '',
    healthyIf: definition.healthyIf,
    needs: [...definition.needs],
    checks: [...checks],
    health,
    reason,
    sinceMs,
  };
}

import { findEndpoints, type Listener, type Listeners } from '@/agent/collectors/sockets/listeners';
import { findDefinition } from '@/agent/packs/find-definition';
import type { Pack, PackFile } from '@/agent/packs/pack-tree';
import { parameterScope } from '@/agent/packs/parameter-scope';
import type { Cancel, Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import { outranks } from '@/common/base/pack';
import type { CheckReport } from '@/common/monitoring/check-report';
import type { RoleDefinition } from '@/common/monitoring/read-role';
import {
  ROLE_CHECKS_MAX,
  type RoleDescriptor,
  type RoleExplanation,
} from '@/common/monitoring/role';
import type { DeclaredProbe } from '@/common/monitoring/service-probe';
import type { Evaluator } from '../expression/evaluator';
import { checkScope, isNamed } from './check-scope';
import { CHECKS_ROOT, compileRole } from './compiled-role';
import type { ReachableEndpoints } from './reachable-endpoints';
import type { RestartMemory } from './restart-memory';
import { descriptorOf, type FoundStatus, type RoleEntry } from './role-entry';
import { type FoundHealth, roleHealth } from './role-health';
import {
  type DetectedRole,
  type DetectingPack,
  type PresentService,
  ServiceDetection,
  withLatestState,
} from './service-detection';

export interface RolesDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly evaluator: Pick<Evaluator, 'language' | 'surroundings'>;
  /** The groups that this node is in. */
  readonly groups: () => ReadonlySet<string>;
  readonly checks: () => readonly CheckReport[];
  /** Called when a role's health changes. */
  readonly onChange: () => void;
  /** Without it, no service is detected and no port is read. */
  readonly discovery?: {
    readonly listeners: Pick<Listeners, 'read'>;
    readonly reachable: Pick<ReachableEndpoints, 'isHostLocal' | 'narrow'>;
    /** Undefined for a check that is not loaded or does not apply. */
    readonly check: (id: string) => CheckReport | undefined;
    readonly memory: RestartMemory;
  };
}

/** The parts of a pack that roles use. */
export type RolePack = DetectingPack & {
  readonly files: Pick<Pack['files'], 'roles' | 'checks'>;
};

/** The context available while packs are loading. */
interface Known {
  readonly before: ReadonlyMap<string, RoleEntry>;
  readonly reports: readonly CheckReport[];
}

/** Batches changes of several checks. */
const SETTLE_MS = 50;
/** A condition may also depend on data other than checks. */
const LOOK_EVERY_MS = 10_000;
/** For a port that a service moves without a restart. */
const LISTENERS_EVERY_MS = 60_000;

const NOT_EVALUATED: FoundStatus = { health: 'unknown', reason: 'not evaluated yet' };

/** This node's roles and their health. */
export class Roles {
  readonly #deps: RolesDeps;
  readonly #entries = new Map<string, RoleEntry>();
  #detected: ReadonlyMap<string, RoleEntry> = new Map();
  #detection: ServiceDetection | undefined;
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
    this.#detection =
      this.#deps.discovery && new ServiceDetection(packs, this.#deps.evaluator.language);
    this.look();
  }

  /** Call when a check or the node's groups change. */
  look(): void {
    this.#lookAfter(SETTLE_MS);
  }

  /** Evaluates every role now. */
  async evaluate(): Promise<void> {
    const reports = this.#entries.size === 0 ? [] : this.#deps.checks();
    const present = this.#detection?.present((id) => this.#deps.discovery?.check(id)) ?? [];
    const listeners = await this.#readListeners(present);
    for (const entry of this.#entries.values()) await this.#lookAt(entry, reports, listeners);
    await this.#detect(present, listeners ?? []).catch((error: unknown) => {
      this.#deps.log.error('failed to detect services', { reason: messageOf(error) });
    });
  }

  stop(): void {
    this.#stopped = true;
    this.#cancel?.();
  }

  /** The defined roles that apply to this node. */
  descriptors(): readonly RoleDescriptor[] {
    return this.#applicable().map(descriptorOf);
  }

  /** The defined and the detected roles. A defined one replaces a detected one of its ID or name. */
  services(): readonly RoleDescriptor[] {
    const defined = this.descriptors();
    const taken = new Set(defined.flatMap(({ id, name }) => [id, name ?? id]));
    const detected = [...this.#detected.values()]
      .map(descriptorOf)
      .filter(({ id, name = id }) => !taken.has(id) && !taken.has(name));
    const all = [...defined, ...detected];
    return this.#deps.discovery?.memory.complete(all) ?? all;
  }

  /** Call when the agent stops but its host does not. */
  keepForRestart(): void {
    this.#deps.discovery?.memory.save(this.services());
  }

  /** @throws {AppError} NOT_FOUND */
  descriptor(name: string): RoleDescriptor {
    return descriptorOf(this.#find(name));
  }

  /** @throws {AppError} NOT_FOUND */
  async explain(name: string): Promise<RoleExplanation> {
    const entry = this.#find(name);
    const reports = this.#deps.checks();
    const isListening = Boolean(entry.endpoints?.length);
    const around = this.#surroundings(
      entry,
      entry.isDetected ? reports.map((report) => withLatestState(report, isListening)) : reports,
    );
    return { healthyIf: await entry.role.healthyIf.explain(around), card: descriptorOf(entry) };
  }

  #applicable(): RoleEntry[] {
    const groups = this.#deps.groups();
    return [...this.#entries.values()].filter(({ role }) => role.isFor?.(groups) ?? true);
  }

  /** @param asked an ID, a file's name or a service's name */
  #find(asked: string): RoleEntry {
    const isFile = [...this.#entries.values()].some(({ role }) =>
      [role.id, role.file.name].includes(asked),
    );
    const named = [...this.#applicable(), ...this.#detected.values()].find(({ role }) =>
      [role.id, role.definition.name].includes(asked),
    );
    return (!isFile && named) || findDefinition(this.#entries, 'role', asked);
  }

  async #readListeners(
    present: readonly PresentService[],
  ): Promise<readonly Listener[] | undefined> {
    const withPorts = this.#applicable().filter(({ role }) => role.definition.port !== undefined);
    if (present.length === 0 && withPorts.length === 0) return undefined;
    const programs = present.flatMap(({ service }) => service.programs);
    const mark = present
      .map(({ report }) => `${report.id} ${withLatestState(report).state}`)
      .join();
    // Without a program's name, nothing shows that a port has changed.
    const ageMsMax = withPorts.length > 0 ? 0 : LISTENERS_EVERY_MS;
    const { discovery, log } = this.#deps;
    const all = await discovery?.listeners.read({ programs, mark, ageMsMax }).catch((error) => {
      log.error('failed to read the listening ports', { reason: messageOf(error) });
      return undefined;
    });
    return all?.map((one) =>
      discovery?.reachable.isHostLocal(one) ? { ...one, isHostLocal: true } : one,
    );
  }

  async #narrow<Status extends FoundStatus>(status: Status): Promise<Status> {
    return (await this.#deps.discovery?.reachable.narrow(status)) ?? status;
  }

  async #narrowProbes(role: DetectedRole): Promise<DetectedRole> {
    if (role.probes === undefined) return role;
    const probes: DeclaredProbe[] = [];
    for (const { endpoints, ...probe } of role.probes) {
      const narrowed = await this.#narrow({ health: role.health, reason: '', endpoints });
      probes.push({ ...probe, endpoints: narrowed.endpoints });
    }
    return { ...role, probes };
  }

  async #detect(present: readonly PresentService[], listeners: readonly Listener[]): Promise<void> {
    const hadCarried = this.#deps.discovery?.memory.isEmpty === false;
    const found = await this.#detection?.find(present, listeners, (parameters, reports) =>
      this.#surroundings({ parameters }, reports),
    );
    const narrowed: DetectedRole[] = [];
    for (const one of found ?? []) narrowed.push(await this.#narrowProbes(await this.#narrow(one)));
    if (found === undefined || this.#stopped) return;
    const before = this.#detected;
    const entries = narrowed.map((detected): RoleEntry => {
      const former = before.get(detected.role.id);
      const sinceMs =
        former?.health === detected.health ? former.sinceMs : this.#deps.clock.wallMs();
      return { ...detected, sinceMs, isDetected: true };
    });
    this.#detected = new Map(entries.map((entry) => [entry.role.id, entry]));
    const textOf = (some: Iterable<RoleEntry>): string =>
      JSON.stringify([...some].map(descriptorOf));
    if (hadCarried || textOf(before.values()) !== textOf(entries)) this.#deps.onChange();
  }

  #add(file: PackFile, pack: RolePack, { before, reports }: Known): void {
    const { clock, evaluator, log } = this.#deps;
    try {
      const role = compileRole(file, evaluator.language);
      const { health, reason, sinceMs, endpoints } = before.get(role.id) ?? {
        ...NOT_EVALUATED,
        sinceMs: clock.wallMs(),
      };
      const parameters = parameterScope(pack);
      const checks = reports.filter((one) => role.paths.some((path) => isNamed(one, path)));
      const ids = checks.map(({ id }) => id).slice(0, ROLE_CHECKS_MAX);
      this.#entries.set(role.id, {
        role,
        checks: ids,
        parameters,
        health,
        reason,
        sinceMs,
        endpoints,
      });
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
    const hasWork =
      this.#detection?.isEmpty === false || this.#deps.discovery?.memory.isEmpty === false;
    if (this.#entries.size > 0 || hasWork) this.#lookAfter(LOOK_EVERY_MS);
  }

  async #lookAt(
    entry: RoleEntry,
    reports: readonly CheckReport[],
    listeners: readonly Listener[] | undefined,
  ): Promise<void> {
    try {
      const around = this.#surroundings(entry, reports);
      const found = await roleHealth(entry.role, around, reports);
      const { isFor, definition } = entry.role;
      // No port has been read for a role that does not apply.
      const isUnread = definition.port !== undefined && isFor?.(this.#deps.groups()) === false;
      const status = isUnread
        ? NOT_EVALUATED
        : await this.#narrow(withEndpoints(found, definition, listeners));
      if (!this.#stopped) this.#take(entry, status);
    } catch (error) {
      this.#deps.log.error('a role failed', { role: entry.role.id, reason: messageOf(error) });
    }
  }

  #take(entry: RoleEntry, { health, reason, endpoints }: FoundStatus): void {
    const { health: from, reason: reasonBefore } = entry;
    const hasMoved = JSON.stringify(endpoints) !== JSON.stringify(entry.endpoints);
    entry.reason = reason;
    entry.endpoints = endpoints;
    if (from === health) {
      if (reason !== reasonBefore || hasMoved) this.#deps.onChange();
      return;
    }
    entry.health = health;
    entry.sinceMs = this.#deps.clock.wallMs();
    this.#deps.onChange();
    this.#deps.log.info('role changed', { role: entry.role.id, from, to: health });
  }

  #surroundings({ parameters }: Pick<RoleEntry, 'parameters'>, reports: readonly CheckReport[]) {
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

/** A port that the role declares is advertised even if no socket shows it, as behind NAT. */
function withEndpoints(
  found: FoundHealth,
  { port, needsListener }: RoleDefinition,
  listeners: readonly Listener[] | undefined,
): FoundStatus {
  if (port === undefined) return found;
  const endpoints = findEndpoints(listeners ?? [], { ports: [port], programs: [] });
  if (endpoints.length > 0) return { ...found, endpoints };
  if (!needsListener) return { ...found, endpoints: [{ address: '::', port }] };
  return listeners === undefined
    ? {
        health: 'unknown',
        reason: 'listening ports are read only on Linux; add healthy_if',
        endpoints,
      }
    : { health: 'failing', reason: `nothing listens on TCP port ${port}`, endpoints };
}

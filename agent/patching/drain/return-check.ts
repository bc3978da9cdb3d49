import type { Host } from '@/agent/collectors/host';
import { Listeners } from '@/agent/collectors/sockets/listeners';
import type { RoleDescriptor } from '@/common/monitoring/role';
import { type HealthWatchDeps, runChecksNow } from '../health-watch';

export interface ReturnCheckDeps extends HealthWatchDeps {
  readonly host: Host;
}

/** Lets a service that has just been restarted finish starting. */
const START_MS = 1_000;
/** A port behind NAT has no visible listener. */
const LISTEN_MS_MAX = 30_000;
/** A restarted agent detects its services within this time. */
const ABSENT_MS_MAX = 30_000;
const RETRY_MS = 5_000;

/** Decides from new results whether a drained host's services work after a change. */
export class ReturnCheck {
  readonly #deps: ReturnCheckDeps;
  readonly #stops: Readonly<Record<string, boolean>>;
  readonly #listeners: Listeners;
  readonly #startedMs: number;
  #nextMs: number;
  #hasRun = false;

  /** @param stops the affected roles by ID, and whether the change stops each for good */
  constructor(deps: ReturnCheckDeps, stops: Readonly<Record<string, boolean>>) {
    this.#deps = deps;
    this.#stops = stops;
    this.#listeners = new Listeners(deps.host);
    this.#startedMs = deps.clock.nowMs();
    this.#nextMs = this.#startedMs + START_MS;
  }

  async hasPassed(): Promise<boolean> {
    const { clock } = this.#deps;
    if (clock.nowMs() < this.#nextMs) return false;
    this.#nextMs = clock.nowMs() + START_MS;
    const elapsedMs = clock.nowMs() - this.#startedMs;
    if (!this.#hasRun && elapsedMs < LISTEN_MS_MAX && !(await this.#isListening())) return false;
    // Repeating an unconfirmed failure would use up the attempts of a service that starts slowly.
    const due = this.#checkIds().filter((id) => !this.#hasRun || !this.#isUnconfirmed(id));
    await runChecksNow(new Set(due), this.#deps);
    this.#hasRun = true;
    this.#nextMs = clock.nowMs() + RETRY_MS;
    return Object.entries(this.#stops).every(([id, isStop]) => {
      const role = this.#roles().find((one) => one.id === id);
      if (role === undefined) return isStop || elapsedMs >= ABSENT_MS_MAX;
      if (isStop && role.health === 'failing') return true;
      return role.health === 'passing' && !role.checks.some((check) => this.#isUnconfirmed(check));
    });
  }

  #roles(): readonly RoleDescriptor[] {
    return this.#deps.monitoring.roles.services().filter(({ id }) => id in this.#stops);
  }

  #checkIds(): string[] {
    const used = this.#roles().flatMap(({ checks }) => checks);
    return this.#deps.monitoring.checks
      .reports()
      .filter(({ id, way }) => way !== 'passive' && used.includes(id))
      .map(({ id }) => id);
  }

  /** Whether the check is still OK, although its last result was not. */
  #isUnconfirmed(id: string): boolean {
    const report = this.#deps.monitoring.checks.applicableReport(id);
    return report?.state === 'ok' && report.soft !== null;
  }

  async #isListening(): Promise<boolean> {
    const query = { programs: [], mark: '', ageMsMax: 0 };
    const listeners = await this.#listeners.read(query).catch(() => undefined);
    return this.#roles()
      .filter(({ id }) => !this.#stops[id])
      .flatMap(({ endpoints = [] }) => endpoints)
      .every(({ port }) => listeners?.some((one) => one.port === port) ?? true);
  }
}

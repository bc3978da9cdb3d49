import type { CollectorRunner } from '@/agent/collectors/runner';
import type { Monitoring } from '@/agent/runtime/monitoring';
import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import { clipped } from '@/common/base/text';
import type { HostHealth } from '@/common/fleet/patch';
import type { Baseline } from '@/common/monitoring/health-signals';
import { type HealthNow, regressions } from './health-baseline';

export interface HealthWatchDeps {
  readonly clock: Clock;
  readonly runner: Pick<CollectorRunner, 'has' | 'runNow'>;
  readonly monitoring: Pick<Monitoring, 'checks' | 'roles' | 'detection'>;
}

const PAUSE_MS = 5_000;
/** Slower checks may be expensive, so they run only until they have one good result. */
const REPEATED_INTERVAL_MS_MAX = 300_000;

export function healthNow({ checks, roles }: HealthWatchDeps['monitoring']): HealthNow {
  return { checks: checks.reports(), roles: roles.descriptors() };
}

/** Runs these checks on fresh data, then evaluates the roles. */
export async function runChecksNow(
  ids: ReadonlySet<string>,
  { runner, monitoring }: Pick<HealthWatchDeps, 'runner' | 'monitoring'>,
): Promise<void> {
  const checks = monitoring.checks.definitions().filter(({ id }) => ids.has(id));
  const collectors = new Set(checks.flatMap((check) => [...check.collectors]));
  for (const name of collectors) if (runner.has(name)) await runner.runNow(name);
  await monitoring.detection.run();
  for (const { id } of checks) await monitoring.checks.run(id);
  await monitoring.roles.evaluate();
}

/** Verifies the host after an update, by running its collectors and checks ahead of schedule. */
export class HealthWatch {
  readonly #deps: HealthWatchDeps;
  readonly #baseline: Baseline;
  readonly #freshMs: number;
  #health: HostHealth | null = null;
  #healthySinceMs: number | undefined;
  /** Infinite during a pass. */
  #nextMs = Number.NEGATIVE_INFINITY;

  constructor(deps: HealthWatchDeps, baseline: Baseline) {
    this.#deps = deps;
    this.#baseline = baseline;
    this.#freshMs = deps.clock.wallMs();
  }

  /** Returns the last result, and starts another pass when one is due. */
  look(ignore: readonly string[]): HostHealth | null {
    const { clock } = this.#deps;
    if (clock.nowMs() >= this.#nextMs) {
      this.#nextMs = Number.POSITIVE_INFINITY;
      const startedMs = clock.nowMs();
      void this.#pass(ignore)
        .catch((error) => [clipped(`cannot run the checks: ${messageOf(error)}`, 400)])
        .then((problems) => {
          this.#healthySinceMs =
            problems.length > 0 ? undefined : (this.#healthySinceMs ?? startedMs);
          const healthyMs = startedMs - (this.#healthySinceMs ?? startedMs);
          this.#health = { problems: problems.slice(0, 20), healthyMs };
          this.#nextMs = clock.nowMs() + PAUSE_MS;
        });
    }
    return this.#health;
  }

  async #pass(ignore: readonly string[]): Promise<string[]> {
    const { monitoring } = this.#deps;
    const due = new Set(
      monitoring.checks
        .reports()
        .filter(
          ({ id, applies, way }) =>
            way !== 'passive' && (applies || `check:${id}` in this.#baseline),
        )
        .filter(
          ({ intervalMs, state, soft, lastResultMs }) =>
            intervalMs <= REPEATED_INTERVAL_MS_MAX ||
            state !== 'ok' ||
            soft !== null ||
            (lastResultMs ?? 0) < this.#freshMs ||
            this.#health === null,
        )
        .map(({ id }) => id),
    );
    await runChecksNow(due, this.#deps);
    return regressions(this.#baseline, healthNow(monitoring), { ignore, freshMs: this.#freshMs });
  }
}

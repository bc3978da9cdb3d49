import type { Clock } from '@/common/base/clock';
import { RETURN_MS_MAX } from '@/common/fleet/node';
import type { Sql } from '@/server/db/database';
import type { ProblemSource } from '@/server/platform/problem-source';
import { findLastSeenTogether, findNotifiers, findNotSeenSince } from './notifier-store';

/** The minimum time before an agent considers its server offline. */
const OFFLINE_MS_MIN = 5_000;
/** A notifier that stopped reporting this much earlier was already down. */
const TOGETHER_MS = 60_000;

/** Fallback logs and local silences may arrive just after the first report. */
export const FALLBACK_LOG_GRACE_MS = 4_000;

/**
 * Whether all fallback notifiers have reconnected. Until then, the server could repeat a
 * notification about any node of their zones.
 */
export class NotifierReturn {
  readonly #sql: Sql;
  readonly #clock: Clock;
  readonly #suspension: { readonly fromMs: number; readonly toMs: number } | undefined;
  /** Notifiers not yet known to have reconnected. */
  #awaited: readonly string[] | undefined;
  #overMs = 0;
  #beganAt = new Date(0);

  /** @param suspendedMs since when this server has rejected reports, if it still does */
  constructor(sql: Sql, clock: Clock, suspendedMs?: number) {
    this.#sql = sql;
    this.#clock = clock;
    this.#suspension =
      suspendedMs === undefined ? undefined : { fromMs: suspendedMs, toMs: clock.wallMs() };
  }

  async isOver(): Promise<boolean> {
    const nowMs = this.#clock.nowMs();
    if (this.#awaited === undefined) {
      this.#beganAt = new Date(this.#suspension?.toMs ?? this.#clock.wallMs());
      this.#awaited = await this.#findAwaited();
      this.#overMs = this.#awaited.length === 0 ? nowMs : nowMs + RETURN_MS_MAX;
    }
    if (this.#awaited.length > 0) {
      this.#awaited = await this.#findSilent(this.#awaited, this.#beganAt);
      if (this.#awaited.length === 0)
        this.#overMs = Math.min(this.#overMs, nowMs + FALLBACK_LOG_GRACE_MS);
    }
    return nowMs >= this.#overMs;
  }

  async #findAwaited(): Promise<readonly string[]> {
    const ids = [...(await findNotifiers(this.#sql)).keys()];
    const rows = await findLastSeenTogether(
      this.#sql,
      ids,
      new Date(this.#beganAt.getTime() - OFFLINE_MS_MIN),
      TOGETHER_MS / 1_000,
    );
    const together = rows.map(({ id }) => id);
    if (this.#suspension === undefined) return together;
    // Agents stay connected during a suspension, so their first reports can hide the gap.
    const down = await this.#findSilent(ids, new Date(this.#suspension.fromMs - TOGETHER_MS));
    return ids.filter((id) => together.includes(id) || !down.includes(id));
  }

  async #findSilent(ids: readonly string[], since: Date): Promise<readonly string[]> {
    const rows = await findNotSeenSince(this.#sql, ids, since);
    return rows.map(({ id }) => id);
  }
}

/** Agents raise this problem. A server that evaluates alerts again has ended it. */
export const serverOutageProblems: ProblemSource = {
  name: 'server-outage',
  list: async () => [],
  recovery: async () => ({ text: 'agents report to the server again' }),
};

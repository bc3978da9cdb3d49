import type { CheckState } from '@/common/base/check-state';
import { DAY_MS } from '@/common/base/duration';
import type { NodeStatusName } from '@/common/fleet/node';

/** The periods for which availability is reported. */
export const AVAILABILITY_DAYS = [1, 7, 30, 90] as const;

/** `unknown`: not observable, or nothing to observe. */
type Use = 'up' | 'down' | 'unknown';

/** Milliseconds in each state. The four values add up to the part of the period in which it existed. */
export interface Availability {
  readonly days: (typeof AVAILABILITY_DAYS)[number];
  readonly upMs: number;
  readonly downMs: number;
  /** Time in maintenance, regardless of state. */
  readonly maintenanceMs: number;
  readonly unknownMs: number;
}

/** A state that lasts until the next entry. */
export interface StateSince<State extends string> {
  readonly fromMs: number;
  readonly state: State;
}

/** Matches alerting: critical counts as down, and a node that left is not expected to be up. */
const NODE_USES: Readonly<Record<NodeStatusName | 'unwatched', Use>> = {
  live: 'up',
  unreporting: 'up',
  down: 'down',
  stale: 'down',
  left: 'unknown',
  pending: 'unknown',
  waiting: 'unknown',
  quarantined: 'unknown',
  revoked: 'unknown',
  unwatched: 'unknown',
};

/** A warning counts as up, since the service still works. */
const CHECK_USES: Readonly<Record<CheckState, Use>> = {
  ok: 'up',
  warning: 'up',
  critical: 'down',
  unknown: 'unknown',
  pending: 'unknown',
  stale: 'unknown',
};

interface Past {
  /** When the subject was created, if known. Earlier time is not counted. */
  readonly createdMs?: number | undefined;
  readonly node: readonly StateSince<NodeStatusName | 'unwatched'>[];
  /** A check's states. Omit for the node's own availability. */
  readonly check?: readonly StateSince<CheckState>[];
  /** They may overlap. */
  readonly maintenance: readonly { readonly startMs: number; readonly endMs: number }[];
}

/**
 * The availability of a node or check for each period ending now. Node downtime counts against the
 * node and is unknown for its checks.
 */
export function availabilityOf(past: Past, nowMs: number): readonly Availability[] {
  const uses = usesOf(past, nowMs);
  return AVAILABILITY_DAYS.map((days) => ({
    days,
    ...timeSpent(uses, Math.max(nowMs - days * DAY_MS, past.createdMs ?? -Infinity), nowMs),
  }));
}

export type TimeSpent = Omit<Availability, 'days'>;

/** The availability in one period. Only a recovery separates two outages; missing data does not. */
export function availabilityBetween(
  past: Past,
  startMs: number,
  endMs: number,
): TimeSpent & { readonly outages: number } {
  const uses = usesOf(past, endMs).filter(
    ({ fromMs, untilMs }) => untilMs > Math.max(fromMs, startMs),
  );
  const observed = uses.filter(({ use }) => use === 'up' || use === 'down');
  const starts = observed.filter(
    ({ use }, index) => use === 'down' && observed[index - 1]?.use !== 'down',
  );
  return {
    ...timeSpent(uses, Math.max(startMs, past.createdMs ?? startMs), endMs),
    outages: starts.length,
  };
}

function timeSpent(uses: ReturnType<typeof usesOf>, startMs: number, endMs: number): TimeSpent {
  const periodMs = Math.max(0, endMs - startMs);
  const spent = { up: 0, down: 0, unknown: 0, maintenance: 0 };
  for (const { fromMs, untilMs, use } of uses) {
    spent[use] += Math.max(0, untilMs - Math.max(fromMs, startMs));
  }
  const { up: upMs, down: downMs, maintenance: maintenanceMs } = spent;
  return { upMs, downMs, maintenanceMs, unknownMs: periodMs - upMs - downMs - maintenanceMs };
}

interface Change {
  readonly atMs: number;
  readonly node?: Use;
  readonly check?: Use;
  /** 1 when a maintenance window starts, -1 when it ends. */
  readonly maintenance?: 1 | -1;
}

/** Consecutive availability states up to now. Time before the first is unknown. */
function usesOf({ node, check, maintenance }: Past, nowMs: number) {
  const changes: Change[] = [
    ...node.map(({ fromMs, state }) => ({ atMs: fromMs, node: NODE_USES[state] })),
    ...(check ?? []).map(({ fromMs, state }) => ({ atMs: fromMs, check: CHECK_USES[state] })),
    ...maintenance.flatMap(({ startMs, endMs }): Change[] => [
      { atMs: startMs, maintenance: 1 },
      { atMs: endMs, maintenance: -1 },
    ]),
  ];
  changes.sort((one, other) => one.atMs - other.atMs);
  let current: { node: Use; check: Use } = {
    node: 'unknown',
    check: check === undefined ? 'up' : 'unknown',
  };
  let openWindows = 0;
  return changes.map(({ atMs, maintenance: more = 0, ...change }, index) => {
    current = { ...current, ...change };
    openWindows += more;
    const untilMs = Math.min(nowMs, changes[index + 1]?.atMs ?? nowMs);
    return {
      fromMs: atMs,
      untilMs,
      use: openWindows > 0 ? ('maintenance' as const) : countsAs(current),
    };
  });

  function countsAs(now: typeof current): Use {
    if (check === undefined) return now.node;
    return now.node === 'up' ? now.check : 'unknown';
  }
}

/** Uptime as a percentage of the counted time; null if there is none. */
export function availablePercent({
  upMs,
  downMs,
}: Pick<Availability, 'upMs' | 'downMs'>): number | null {
  return upMs + downMs === 0 ? null : (100 * upMs) / (upMs + downMs);
}

/** `99.987 %` or `15.5 %`: never rounded up, so that 100 % means always. */
export function percentText(percent: number): string {
  const scale = percent < 90 ? 10 : 1_000;
  return `${Math.floor(percent * scale) / scale} %`;
}

/** Sums availability across nodes. */
export function sumOfAvailability(
  all: readonly (readonly Availability[])[],
): readonly Availability[] {
  return AVAILABILITY_DAYS.map((days, index) => {
    const sumOf = (part: Exclude<keyof Availability, 'days'>) =>
      all.reduce((sum, one) => sum + (one[index]?.[part] ?? 0), 0);
    return {
      days,
      upMs: sumOf('upMs'),
      downMs: sumOf('downMs'),
      maintenanceMs: sumOf('maintenanceMs'),
      unknownMs: sumOf('unknownMs'),
    };
  });
}

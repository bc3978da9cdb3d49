import { rankOf } from '@/common/base/check-counts';
import { type CheckState, isPostponed, isProblem } from '@/common/base/check-state';
import type { CheckStatus } from './check-status';
import type { CheckTraits } from './check-traits';
import { resolveTraits } from './legacy-meaning';

/** The state of one check, item, rule or role, by which rollouts and patch runs judge a change. */
export interface HealthSignal {
  /** `check:linux.memory`, `check:linux.disks:/srv`, `rule:linux.passwd.owner`, `role:site.web`. */
  readonly key: string;
  /** The key of an item's check. */
  readonly parent?: string | undefined;
  /** Lower is more severe. */
  readonly rank: number;
  /** False for an unconfirmed result or a check without one. */
  readonly isSure: boolean;
  /** Display text: `linux.memory is critical: 97 % used`. */
  readonly text: string;
  /** A rule is about to change the node, so the outcome is not yet visible. */
  readonly isAhead?: boolean;
}

/** Ranks by key, from before a change. */
export type Baseline = Readonly<Record<string, number>>;

type Result = Pick<CheckStatus, 'state' | 'output'> & {
  readonly soft: { readonly state: CheckState } | null;
};

export interface CheckHealth extends Result {
  readonly id: string;
  readonly traits?: CheckTraits | null;
  readonly items?: readonly (Result & { readonly name: string })[] | null | undefined;
}

const OUTPUT_LENGTH = 200;

/** The signals of a check and its items. An unconfirmed failure adds one. */
export function checkSignals(check: CheckHealth): HealthSignal[] {
  if (resolveTraits(check.id, check.traits).gatesChanges === false) return [];
  const parent = `check:${check.id}`;
  const signalsOf = (
    keys: Pick<HealthSignal, 'key' | 'parent'>,
    { state, soft, output }: Result,
  ) => {
    // It may last for days, which a rollout or patch run must not wait for.
    if (isPostponed({ state, soft, output })) return [];
    const line = output.split('\n', 1).join().slice(0, OUTPUT_LENGTH);
    const signal = (status: string, shown: CheckState, isSure: boolean): HealthSignal => {
      const text = `${check.id} ${status}${line === '' ? '' : `: ${line}`}`;
      return { ...keys, rank: rankOf(shown), isSure, text };
    };
    const confirmed = signal(
      state === 'warning' ? 'has a warning' : `is ${state}`,
      state,
      state !== 'pending',
    );
    const isDoubted = soft !== null && isProblem(soft.state) && rankOf(soft.state) < rankOf(state);
    if (!isDoubted) return [confirmed];
    return [confirmed, signal(`has an unconfirmed ${soft.state} result`, soft.state, false)];
  };
  return [
    ...signalsOf({ key: parent }, check),
    ...(check.items ?? []).flatMap((item) =>
      signalsOf({ key: `${parent}:${item.name}`, parent }, item),
    ),
  ];
}

export function baselineOf(signals: readonly HealthSignal[]): Baseline {
  const baseline: Record<string, number> = {};
  for (const { key, rank } of signals) baseline[key] = Math.min(rank, baseline[key] ?? rank);
  return baseline;
}

/**
 * Lists what is worse than in the baseline, worst first. An item stands for its check.
 * @param unlisted the earlier state of whatever the baseline omits
 */
export function worseSignals<Signal extends HealthSignal>(
  baseline: Baseline,
  signals: readonly Signal[],
  unlisted: CheckState,
): Signal[] {
  const [ok, unknown] = [rankOf('ok'), rankOf('unknown')];
  const keys = Object.keys(baseline);
  // Old agents and releases recorded a failing check without its items.
  const inherited = (parent = '') =>
    (baseline[parent] ?? ok) === ok || keys.some((key) => key.startsWith(`${parent}:`))
      ? undefined
      : baseline[parent];
  const worse = signals.filter(({ key, parent, rank }) => {
    if (rank === ok) return false;
    const before = baseline[key] ?? inherited(parent) ?? rankOf(unlisted);
    // What had no result before is blamed only for a measured problem.
    return rank < (before === ok ? ok : Math.min(before, unknown));
  });
  return worse
    .filter(
      ({ key, isSure }) => !worse.some((one) => one.parent === key && (one.isSure || !isSure)),
    )
    .sort((one, other) => one.rank - other.rank);
}

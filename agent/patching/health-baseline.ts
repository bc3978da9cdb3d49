import { rankOf } from '@/common/base/check-counts';
import type { CheckState } from '@/common/base/check-state';
import { clipped } from '@/common/base/text';
import { isIgnored } from '@/common/fleet/patch';
import type { CheckReport } from '@/common/monitoring/check-report';
import type { RoleDescriptor } from '@/common/monitoring/role';

/** Ranks by `check:ID`, `check:ID:ITEM` or `role:ID`. A lower rank is worse. */
export type Baseline = Readonly<Record<string, number>>;

export interface HealthNow {
  readonly checks: readonly CheckReport[];
  readonly roles: readonly Pick<RoleDescriptor, 'id' | 'health' | 'reason'>[];
}

interface Signal {
  readonly key: string;
  /** The check or role. */
  readonly name: string;
  readonly state: CheckState;
  readonly text: string;
}

/** An update changes these checks by design. */
const EXPECTED = ['linux.updates', 'linux.reboot-required'];
/** These apply only while there is traffic or a problem. */
const MAY_END = ['webserver.errors', 'system.collectors'];

const ROLE_STATES = { passing: 'ok', failing: 'critical', unknown: 'unknown' } as const;

export function baselineOf(now: HealthNow): Baseline {
  return Object.fromEntries(signalsOf(now).map(({ key, state }) => [key, rankOf(state)]));
}

/**
 * Lists what is worse than in the baseline. Whatever was OK must have a new result, because a
 * restored or outdated one says nothing about the update.
 * @param freshMs results from before this time are outdated
 */
export function regressions(
  baseline: Baseline,
  now: HealthNow,
  { ignore, freshMs }: { readonly ignore: readonly string[]; readonly freshMs: number },
): string[] {
  const isWatched = (name: string) => !isIgnored(name, [...EXPECTED, ...ignore]);
  const wasOk = (key: string) => baseline[key] === rankOf('ok');
  const signals = signalsOf(now);
  // What is new is blamed only for a measured problem.
  const worse = signals.filter(({ key, state }) => {
    const before = baseline[key] ?? rankOf('unknown');
    return rankOf(state) < (wasOk(key) ? before : Math.min(before, rankOf('unknown')));
  });
  const withItems = new Set(worse.filter(isItem).map(({ name }) => name));
  const ended = [
    ...now.checks.filter(
      ({ id, applies }) => !applies && !MAY_END.includes(id) && wasOk(`check:${id}`),
    ),
    ...Object.keys(baseline)
      .filter((key) => key.startsWith('role:') && wasOk(key))
      .map((key) => ({ id: key.slice('role:'.length) }))
      .filter(({ id }) => !now.roles.some((role) => role.id === id)),
  ];
  const outdated = now.checks.filter(
    ({ id, applies, way, state, lastResultMs }) =>
      applies &&
      way !== 'passive' &&
      state === 'ok' &&
      wasOk(`check:${id}`) &&
      (lastResultMs ?? 0) < freshMs,
  );
  return [
    ...worse
      .filter((signal) => isItem(signal) || !withItems.has(signal.name))
      .sort((one, other) => rankOf(one.state) - rankOf(other.state)),
    ...ended.map(({ id }) => ({ name: id, text: `${id} no longer applies to this host` })),
    ...outdated.map(({ id }) => ({ name: id, text: `${id} has no new result` })),
  ]
    .filter(({ name }) => isWatched(name))
    .map(({ text }) => clipped(text, 400));
}

function isItem({ key, name }: Signal): boolean {
  return key.startsWith(`check:${name}:`);
}

/** An unconfirmed failure counts, so that a check's attempts and delays cannot hide it. */
function signalsOf({ checks, roles }: HealthNow): Signal[] {
  const signal = (key: string, name: string, state: CheckState, output: string): Signal => {
    const [line = ''] = output.split('\n');
    return { key, name, state, text: `${name} is ${state}${line === '' ? '' : `: ${line}`}` };
  };
  const worst = ({ state, soft }: Pick<CheckReport, 'state' | 'soft'>) =>
    soft !== null && rankOf(soft.state) < rankOf(state) ? soft.state : state;
  return [
    ...checks
      .filter(({ applies }) => applies)
      .flatMap((check) => [
        signal(`check:${check.id}`, check.id, worst(check), check.output),
        ...(check.items ?? []).map((item) =>
          signal(`check:${check.id}:${item.name}`, check.id, worst(item), item.output),
        ),
      ]),
    ...roles.map(({ id, health, reason }) => ({
      ...signal(`role:${id}`, id, ROLE_STATES[health], reason),
      text: `role ${id} is ${health}${reason === '' ? '' : `: ${reason}`}`,
    })),
  ];
}

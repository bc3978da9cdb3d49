import { rankOf } from '@/common/base/check-counts';
import { clipped } from '@/common/base/text';
import { isIgnored } from '@/common/fleet/patch';
import type { CheckReport } from '@/common/monitoring/check-report';
import {
  type Baseline,
  baselineOf as baselineOfSignals,
  checkSignals,
  type HealthSignal,
  worseSignals,
} from '@/common/monitoring/health-signals';
import type { RoleDescriptor } from '@/common/monitoring/role';

export interface HealthNow {
  readonly checks: readonly CheckReport[];
  readonly roles: readonly Pick<RoleDescriptor, 'id' | 'health' | 'reason'>[];
}

interface Signal extends HealthSignal {
  /** The check or role. */
  readonly name: string;
}

const ROLE_STATES = { passing: 'ok', failing: 'critical', unknown: 'unknown' } as const;

export function baselineOf(now: HealthNow): Baseline {
  return baselineOfSignals(signalsOf(now));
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
  const exempt = now.checks.flatMap(({ id, traits }) => (traits?.gatesChanges === false ? id : []));
  const isWatched = (name: string) => !isIgnored(name, [...exempt, ...ignore]);
  const wasOk = (key: string) => baseline[key] === rankOf('ok');
  const ended = [
    ...now.checks.filter(
      ({ id, applies, traits }) => !applies && !traits?.isIntermittent && wasOk(`check:${id}`),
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
    // An unconfirmed failure counts, so that a check's attempts and delays cannot hide it.
    ...worseSignals(baseline, signalsOf(now), 'unknown'),
    ...ended.map(({ id }) => ({ name: id, text: `${id} no longer applies to this host` })),
    ...outdated.map(({ id }) => ({ name: id, text: `${id} has no new result` })),
  ]
    .filter(({ name }) => isWatched(name))
    .map(({ text }) => clipped(text, 400));
}

function signalsOf({ checks, roles }: HealthNow): Signal[] {
  return [
    ...checks
      .filter(({ applies }) => applies)
      .flatMap((check) => checkSignals(check).map((signal) => ({ ...signal, name: check.id }))),
    ...roles.map(({ id, health, reason }) => ({
      key: `role:${id}`,
      name: id,
      rank: rankOf(ROLE_STATES[health]),
      isSure: true,
      text: `role ${id} is ${health}${reason === '' ? '' : `: ${reason}`}`,
    })),
  ];
}

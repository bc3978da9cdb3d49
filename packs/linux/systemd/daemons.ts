import { isInvalid, type Unit } from './read-units';

/** A service that is meant to keep running. */
export type Daemon = {
  readonly name: string;
  /** Its unit file or init script, which disappears when it is uninstalled. */
  readonly path: string;
  /** `supervised`: enabled, with a restart policy. */
  readonly kind: 'supervised' | 'enabled' | 'manual';
  /** It is starting, has just restarted after a crash, or has an invalid unit file. */
  readonly starting?: true;
};

/** Sessions come and go, and outages of OpsBro itself have their own alerts. */
const NEVER = /getty|^user@|^opsbro-(?:agent|server)\./;
const START_MS_MAX = 5 * 60_000;

/** Excludes jobs, and services that systemd or D-Bus start on demand. */
export function daemonsOf(units: readonly Unit[], enabled: readonly string[]): Daemon[] {
  return units.filter(isUp).flatMap((unit): Daemon[] => {
    const { name, state, unchangedMs, properties } = unit;
    const kind = kindOf(unit, enabled);
    const path = properties.SourcePath || properties.FragmentPath;
    // The properties of an invalid unit are defaults, and say nothing about its purpose.
    if (path && isInvalid(unit)) return [{ name, path, kind: 'manual', starting: true }];
    if (kind === undefined || !path || isOnDemand(unit)) return [];
    const isStarting =
      state !== 'active' || (unchangedMs === 0 && Number(properties.NRestarts) > 0);
    return [{ name, path, kind, ...(isStarting && { starting: true }) }];
  });
}

function isUp({ name, state, unchangedMs }: Unit): boolean {
  if (!name.endsWith('.service') || NEVER.test(name) || state === 'failed') return false;
  return state === 'active' || unchangedMs < START_MS_MAX;
}

export function isOnDemand({ properties }: Unit): boolean {
  const { Type, TriggeredBy = '', StopWhenUnneeded } = properties;
  return Type === 'oneshot' || TriggeredBy !== '' || StopWhenUnneeded === 'yes';
}

function kindOf(
  { name, properties }: Unit,
  enabled: readonly string[],
): Daemon['kind'] | undefined {
  const { UnitFileState = '', Restart = 'no', Type, FragmentPath = '' } = properties;
  if (enabled.includes(name) || UnitFileState.startsWith('enabled'))
    return Restart === 'no' ? 'enabled' : 'supervised';
  // A package's static units are started by other units or programs when needed.
  const isHelper = UnitFileState === 'static' && !FragmentPath.startsWith('/etc/');
  return isHelper || UnitFileState === 'transient' || Type === 'dbus' ? undefined : 'manual';
}

import { z } from 'zod';
import type { CollectContext } from '@/agent/collectors/define-collector';
import { clusterDirectory } from './declared-services';
import { isInvalid, type Unit } from './read-units';
import { isGenerated } from './unit-links';

/** A service that is meant to keep running. */
export type Daemon = {
  readonly name: string;
  /** Its unit file, init script or cluster configuration, which disappears when it is uninstalled. */
  readonly path: string;
  /** `supervised`: enabled, with a restart policy. */
  readonly kind: 'supervised' | 'enabled' | 'manual';
  /** It is starting, has just restarted after a crash, or has an invalid unit file. */
  readonly starting?: true;
  /** systemd has had it active for a minute, so it is no short job. */
  readonly established?: true;
  /** A generator enables it, so its link also disappears if its source file is invalid. */
  readonly generated?: true;
  /** Its package leaves it disabled, so it is not expected after a reboot. */
  readonly until_reboot?: true;
};

/** Sessions come and go, and outages of OpsBro itself have their own alerts. */
const NEVER = /getty|^user@|^opsbro-(?:agent|server)\./;
const START_MS_MAX = 5 * 60_000;
const ESTABLISHED_MS = 60_000;
const MEMORY_KEY = 'systemd_units.once_enabled';
const names = z.array(z.string());
/** Lists the units that Debian packages manage. They are enabled unless the package decides otherwise. */
const DEBIAN_UNITS = '/var/lib/systemd/deb-systemd-helper-enabled';

/**
 * Excludes jobs, and services that systemd or D-Bus start on demand.
 * @param declared the file that enables each service
 */
export function daemonsOf(
  { host, memory }: Pick<CollectContext, 'host' | 'memory'>,
  units: readonly Unit[],
  declared: ReadonlyMap<string, string>,
): Daemon[] {
  const sinceBootMs = host.sinceBootMs?.() ?? 0;
  const daemons = units
    .filter(isUp)
    .flatMap((unit) => daemonOf(unit, declared.get(unit.name), sinceBootMs) ?? []);
  const before = memory.get(MEMORY_KEY, names) ?? [];
  const onceEnabled = daemons.flatMap(({ name }) =>
    declared.has(name) || before.includes(name) ? name : [],
  );
  memory.set(MEMORY_KEY, onceEnabled);
  return daemons.map((daemon) =>
    !onceEnabled.includes(daemon.name) && host.exists(`${DEBIAN_UNITS}/${daemon.name}.dsh-also`)
      ? { ...daemon, until_reboot: true }
      : daemon,
  );
}

function daemonOf(unit: Unit, source: string | undefined, sinceBootMs: number): Daemon | undefined {
  const { name, state, unchangedMs, properties } = unit;
  const kind = kindOf(unit, source !== undefined);
  const cluster = clusterDirectory(name);
  // A service keeps running after its unit file is deleted.
  const path = cluster
    ? `${cluster}/postgresql.conf`
    : properties.SourcePath || properties.FragmentPath || source;
  // The properties of an invalid unit are defaults, and say nothing about its purpose.
  if (path && isInvalid(unit)) return { name, path, kind: 'manual', starting: true };
  if (kind === undefined || !path || isOnDemand(unit)) return undefined;
  const isEstablished = activeMsOf(unit, sinceBootMs) >= ESTABLISHED_MS;
  const hasRestarted = !isEstablished && unchangedMs === 0 && Number(properties.NRestarts) > 0;
  const isStarting = state !== 'active' || hasRestarted;
  return {
    name,
    path,
    kind,
    ...(isStarting && { starting: true }),
    ...(isEstablished && { established: true }),
    ...(isGenerated(source ?? '') && { generated: true }),
  };
}

function activeMsOf({ state, properties }: Unit, sinceBootMs: number): number {
  if (state !== 'active') return 0;
  return sinceBootMs - Number(properties.ActiveEnterTimestampMonotonic) / 1_000;
}

function isUp({ name, state, unchangedMs }: Unit): boolean {
  if (!name.endsWith('.service') || NEVER.test(name) || state === 'failed') return false;
  return state === 'active' || unchangedMs < START_MS_MAX;
}

export function isOnDemand({ properties }: Unit): boolean {
  const { Type, TriggeredBy = '', StopWhenUnneeded } = properties;
  return Type === 'oneshot' || TriggeredBy !== '' || StopWhenUnneeded === 'yes';
}

function kindOf({ properties }: Unit, isDeclared: boolean): Daemon['kind'] | undefined {
  const { UnitFileState = '', Restart = 'no', Type, FragmentPath = '' } = properties;
  if (isDeclared) return Restart === 'no' ? 'enabled' : 'supervised';
  // A package's static units are started by other units or programs when needed.
  const isHelper = UnitFileState === 'static' && !FragmentPath.startsWith('/etc/');
  return isHelper || UnitFileState === 'transient' || Type === 'dbus' ? undefined : 'manual';
}

import { posix } from 'node:path';
import type { Host } from '@/agent/collectors/host';
import type { Unit } from './read-units';
import { isOfTarget, type UnitLinks } from './unit-links';

/** An enabled unit that has no process of its own. */
export type EnabledUnit = { readonly name: string; readonly state: string };

const TYPES = /\.(?:timer|socket|path|automount|swap)$/;
const OWN_FOLDERS = ['/etc/systemd/system', '/run/systemd/system'];
/** Packages enable these timers for good. */
const VENDOR_TIMERS = ['/lib', '/usr/lib'].map(
  (prefix) => `${prefix}/systemd/system/timers.target.wants`,
);

/**
 * Timer, socket, path, automount and swap units that a target starts.
 * @param deleted enabled units whose unit file was deleted
 */
export function enabledUnits(
  host: Host,
  listed: readonly Unit[],
  enabled: UnitLinks,
  deleted: readonly string[],
): EnabledUnit[] {
  // systemd marks a unit that it stops for lack of a file as failed.
  const states = new Map(
    listed.map(({ name, state }) => [
      name,
      state === 'failed' && deleted.includes(name) ? 'inactive' : state,
    ]),
  );
  const folder = VENDOR_TIMERS.find((path) => host.exists(path));
  const vendor = (folder ? host.list(folder) : []).map(
    (name) => [name, `${folder}/${name}`] as const,
  );
  const links = new Map(
    [...vendor, ...enabled].filter(([name, link]) => TYPES.test(name) && isOfTarget(link)),
  );
  return [...links.keys()].sort().flatMap((name) => {
    const state = states.get(name) ?? 'inactive';
    return state === 'inactive' && isRetired(host, links.get(name) ?? '', deleted)
      ? []
      : { name, state };
  });
}

/** Whether a unit was masked or uninstalled, or is a timer that stops after its only run. */
function isRetired(host: Host, link: string, deleted: readonly string[]): boolean {
  const name = posix.basename(link);
  if (OWN_FOLDERS.some((folder) => host.readLink(`${folder}/${name}`) === '/dev/null')) return true;
  if (deleted.includes(name)) return false;
  const text = host.tryText(link);
  if (!text || /^\s*RemainAfterElapse\s*=\s*(?:no|false|off|0)\s*$/m.test(text)) return true;
  return /^SourcePath=\/etc\/fstab$/m.test(text) && !isInFstab(host, text);
}

/** A generated unit outlives its line until systemd is reloaded. It spells `UUID=x` as a path. */
function isInFstab(host: Host, unitText: string): boolean {
  const name = posix.basename(/^(?:What|Where)=(.*)$/m.exec(unitText)?.[1] ?? '');
  return (host.tryText('/etc/fstab') ?? '')
    .split('\n')
    .filter((line) => !/^\s*#|\bnoauto\b(?!.*x-systemd\.automount)/.test(line))
    .some((line) => line.split(/[\s/="]+/).includes(name));
}

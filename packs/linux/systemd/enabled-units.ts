import { posix } from 'node:path';
import type { Host } from '@/agent/collectors/host';
import type { Unit } from './read-units';

/** An enabled unit that has no process of its own. */
export type EnabledUnit = { readonly name: string; readonly state: string };

const TYPES = /\.(?:timer|socket|path|automount|swap)$/;
const OWN_FOLDERS = ['/etc/systemd/system', '/run/systemd/system'];
/** Holds the units of /etc/fstab. */
const GENERATED = '/run/systemd/generator';
/** Packages enable these timers for good. */
const VENDOR_TIMERS = ['/usr/lib', '/lib'].map(
  (prefix) => `${prefix}/systemd/system/timers.target.wants`,
);

/** Timer, socket, path, automount and swap units that a target starts. */
export function enabledUnits(host: Host, listed: readonly Unit[]): EnabledUnit[] {
  const states = new Map(listed.map(({ name, state }) => [name, state]));
  const folders = [...OWN_FOLDERS, GENERATED].flatMap((parent) =>
    host
      .list(parent)
      .filter((name) => /\.target\.(?:wants|requires)$/.test(name))
      .map((name) => `${parent}/${name}`),
  );
  const links = new Map(
    [...VENDOR_TIMERS, ...folders].flatMap((folder) =>
      host
        .list(folder)
        .filter((name) => TYPES.test(name))
        .map((name) => [name, `${folder}/${name}`] as const),
    ),
  );
  return [...links.keys()].sort().flatMap((name) => {
    const state = states.get(name) ?? 'inactive';
    return state === 'inactive' && isRetired(host, links.get(name) ?? '') ? [] : { name, state };
  });
}

/** Whether a unit was masked or removed, or is a timer that stops after its only run. */
function isRetired(host: Host, link: string): boolean {
  const name = posix.basename(link);
  if (OWN_FOLDERS.some((folder) => host.readLink(`${folder}/${name}`) === '/dev/null')) return true;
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

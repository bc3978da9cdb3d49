import { posix } from 'node:path';
import type { Host } from '@/agent/collectors/host';

export const OWN_UNITS = '/etc/systemd/system';
/** In order of precedence; see systemd.unit(5). */
export const UNIT_FOLDERS = [
  ...[OWN_UNITS, '/run/systemd/system', '/usr/local/lib/systemd/system'],
  ...['/usr/lib/systemd/system', '/lib/systemd/system'],
];
/** For /etc/fstab, Quadlet files and init scripts, among others. */
const GENERATED = ['/run/systemd/generator', '/run/systemd/generator.late'];

/** The link that enables each unit, by the unit's name. */
export type UnitLinks = ReadonlyMap<string, string>;

export function unitLinks(host: Host): UnitLinks {
  return linksIn(host, [...GENERATED, '/run/systemd/system', OWN_UNITS], () => true);
}

/** Only those of administrators and packages. */
export function persistentUnitLinks(host: Host): UnitLinks {
  return linksIn(host, [OWN_UNITS], () => true);
}

/** Reads fewer directories than `unitLinks`, and omits the units that fstab generates. */
export function mountUnitLinks(host: Host): UnitLinks {
  const links = linksIn(
    host,
    [OWN_UNITS],
    (folder) => !/\/(?:getty|timers|sockets|paths)\.target\./.test(folder),
  );
  return new Map([...links].filter(([name]) => name.endsWith('.mount')));
}

/** @param parents in rising order of precedence */
function linksIn(
  host: Host,
  parents: readonly string[],
  isRead: (folder: string) => boolean,
): UnitLinks {
  const entriesOf = (folder: string): string[] =>
    host.list(folder).map((name) => `${folder}/${name}`);
  const links = parents
    .flatMap(entriesOf)
    .filter((path) => /\.(?:wants|requires|upholds)$/.test(path) && isRead(path))
    .flatMap(entriesOf);
  // Of several links to a unit, that of a target is kept.
  return new Map(
    [...links, ...links.filter(isOfTarget)].map((link) => [posix.basename(link), link]),
  );
}

export function isOfTarget(link: string): boolean {
  return /\.target\.\w+\//.test(link);
}

export function isGenerated(link: string): boolean {
  return GENERATED.some((folder) => link.startsWith(`${folder}/`));
}

/** `a@.service` for `a@b.service`; any other name is returned as it is. */
export function templateOf(name: string): string {
  return name.replace(/@[^@]+(\.\w+)$/, '@$1');
}

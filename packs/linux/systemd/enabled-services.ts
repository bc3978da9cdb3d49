import type { Host } from '@/agent/collectors/host';
import { perHost } from '../per-host';
import { OWN_UNITS, templateOf, UNIT_FOLDERS, type UnitLinks } from './unit-links';

const seenStarted = perHost(() => new Set<string>());

/** Services that an administrator or a package has enabled. */
export function enabledServices(links: UnitLinks): string[] {
  return [...links]
    .flatMap(([name, link]) =>
      name.endsWith('.service') && link.startsWith(OWN_UNITS) ? name : [],
    )
    .toSorted();
}

/**
 * Enabled services that have run since boot and now have no process. They failed, exited or were
 * stopped; systemd does not record which in any file.
 * systemd removes a unit's link in `/run/systemd/units` when it stops, so earlier links are
 * remembered. `oneshot` services are expected to exit and are excluded.
 * @returns `undefined` before systemd 236, which introduced these links
 */
export function endedServices(
  host: Host,
  enabled: readonly string[],
  running: { has(name: string): boolean },
  failed: readonly string[],
): string[] | undefined {
  const started = new Set(host.list('/run/systemd/units'));
  if (started.size === 0) return undefined;
  const ran = seenStarted(host);
  for (const name of enabled) {
    if (started.has(`invocation:${name}`) || failed.includes(name)) ran.add(name);
  }
  return enabled.filter((name) => ran.has(name) && !running.has(name) && isLongRunning(host, name));
}

/** A unit with an unreadable file has an unknown type and is not reported. */
function isLongRunning(host: Host, name: string): boolean {
  const text = unitTexts(host, name).join('\n');
  return text.trim() !== '' && serviceType(text) !== 'oneshot';
}

/** @param text a unit file followed by its drop-ins; the last assignment wins */
export function serviceType(text: string): string | undefined {
  return [...text.matchAll(/^\s*Type\s*=\s*(\w+)/gm)].at(-1)?.[1]?.toLowerCase();
}

/** Reads the first matching unit file or `name@.service` template, and all drop-ins. */
function unitTexts(host: Host, name: string): string[] {
  const names = [...new Set([name, templateOf(name)])];
  const places = names.flatMap((unit) => UNIT_FOLDERS.map((folder) => `${folder}/${unit}`));
  const main = places.map((place) => host.tryText(place)).find((text) => text !== undefined);
  const dropIns = places.flatMap((place) =>
    host
      .list(`${place}.d`)
      .filter((file) => file.endsWith('.conf'))
      .map((file) => host.tryText(`${place}.d/${file}`) ?? ''),
  );
  return [main ?? '', ...dropIns];
}

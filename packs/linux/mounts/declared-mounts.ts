import type { Host } from '@/agent/collectors/host';
import { mountUnitLinks } from '../systemd/unit-links';
import type { Fstab, FstabEntry } from './fstab';

export interface DeclaredMount extends Omit<FstabEntry, 'type'> {
  /** The link that enables its mount unit, unless it is in fstab. */
  readonly unitLink?: string;
}

/** By mount point. */
export type DeclaredMounts = ReadonlyMap<string, DeclaredMount>;

/** What fstab and enabled mount units mount at boot. A unit counts for as long as its link exists. */
export function declaredMounts(host: Host, fstab: Fstab): DeclaredMounts {
  const declared = new Map<string, DeclaredMount>();
  for (const [name, unitLink] of mountUnitLinks(host)) {
    if (/^(?:var-lib-snapd-)?snap-/.test(name)) continue;
    const source = /^\s*What\s*=(.*)$/m.exec(host.tryText(unitLink) ?? '')?.[1]?.trim() ?? '';
    declared.set(pointOf(name), { source, options: [], unitLink });
  }
  for (const [point, entry] of fstab) {
    if (entry.options.some((option) => /^(?:noauto|x-systemd\.automount)$/.test(option)))
      declared.delete(point);
    else if (point.startsWith('/')) declared.set(point, entry);
  }
  return declared;
}

/** A mount unit is named after its mount point; see systemd-escape(1). */
function pointOf(unit: string): string {
  const bytes = unit
    .slice(0, -'.mount'.length)
    .replaceAll('-', '/')
    .replace(/\\x([\da-f]{2})/g, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
  return `/${Buffer.from(bytes, 'latin1')}`;
}

import type { Host } from '@/agent/collectors/host';
import { unescapeOctal } from './mount-table';

/** Mount options by mount point; see fstab(5). */
export type Fstab = ReadonlyMap<string, readonly string[]>;

export function readFstab(host: Host): Fstab {
  const lines = (host.tryText('/etc/fstab') ?? '').split('\n');
  return new Map(
    lines.flatMap((line): [string, string[]][] => {
      const [source = '', point, , options = ''] = line.trim().split(/\s+/);
      if (source.startsWith('#') || point === undefined) return [];
      return [[unescapeOctal(point).replace(/(.)\/$/, '$1'), options.split(',')]];
    }),
  );
}

/** @returns `ro` or `rw`; empty if the mount point has no entry */
export function declaredMode(fstab: Fstab, point: string): string {
  const options = fstab.get(point);
  if (options === undefined) return '';
  return options.findLast((option) => option === 'ro' || option === 'rw') ?? 'rw';
}

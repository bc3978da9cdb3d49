import type { Host } from '@/agent/collectors/host';
import { perHost } from '../per-host';
import { type Mount, unescapeOctal } from './mount-table';

const history = perHost(() => ({ writable: new Set<string>() }));

/**
 * Read-only file systems that were writable earlier, or that fstab declares writable. Uses superblock
 * options, because the agent's systemd sandbox makes its own mounts read-only.
 */
export function unexpectedlyReadOnly(host: Host, mounts: readonly Mount[]): string[] {
  const declared = writableInFstab(host.tryText('/etc/fstab') ?? '');
  const state = history(host);
  const key = ({ deviceNumber, point }: Mount) => `${deviceNumber} ${point}`;
  const expected = mounts.filter(
    (mount) =>
      declared.get(mount.point) ??
      (mount.superOptions.includes('rw') || state.writable.has(key(mount))),
  );
  state.writable = new Set(expected.map(key));
  return expected
    .filter(
      ({ type, superOptions }) =>
        type !== 'overlay' &&
        superOptions.some((option) => option === 'ro' || option === 'emergency_ro'),
    )
    .map(({ point }) => point);
}

function writableInFstab(text: string): Map<string, boolean> {
  const entries = text.split('\n').flatMap((line): [string, boolean][] => {
    const [source = '', point, , options = ''] = line.trim().split(/\s+/);
    if (source.startsWith('#') || point === undefined) return [];
    const mode = options.split(',').findLast((option) => option === 'ro' || option === 'rw');
    return [[unescapeOctal(point).replace(/(.)\/$/, '$1'), mode !== 'ro']];
  });
  return new Map(entries);
}

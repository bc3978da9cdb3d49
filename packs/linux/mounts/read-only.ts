import type { Host } from '@/agent/collectors/host';
import { perHost } from '../per-host';
import { declaredMode, type Fstab } from './fstab';
import type { Mount } from './mount-table';

const history = perHost(() => ({ writable: new Set<string>() }));

/**
 * Read-only file systems that were writable earlier, or that fstab declares writable. Uses superblock
 * options, which the kernel sets after an error; a read-only bind mount is deliberate.
 */
export function unexpectedlyReadOnly(host: Host, mounts: readonly Mount[], fstab: Fstab): string[] {
  const state = history(host);
  const key = ({ deviceNumber, point }: Mount) => `${deviceNumber} ${point}`;
  const expected = mounts.filter((mount) =>
    fstab.has(mount.point)
      ? declaredMode(fstab, mount.point) === 'rw'
      : mount.superOptions.includes('rw') || state.writable.has(key(mount)),
  );
  state.writable = new Set(expected.map(key));
  return expected.filter(isReadOnly).map(({ point }) => point);
}

export function isReadOnly({ type, superOptions }: Mount): boolean {
  return (
    type !== 'overlay' &&
    superOptions.some((option) => option === 'ro' || option === 'emergency_ro')
  );
}

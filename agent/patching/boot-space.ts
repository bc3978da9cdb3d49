import { existsSync, lstatSync, readdirSync, statfsSync } from 'node:fs';
import { AppError } from '@/common/base/errors';

const BOOT = '/boot';
/** Kernels grow from release to release. */
const GROWTH = 1.05;
const KERNEL_FILE = /^(?:vmlinu[xz]|initrd\.img|initramfs|System\.map|config)-(.+?)(?:\.img)?$/;

/**
 * Requires room for one more kernel as large as the largest. Its initramfs is generated during the
 * installation, so the package manager's own check does not count it.
 * @param removable kernel packages that are removed first
 * @param fix how to free space
 * @throws {AppError} CONFLICT if it would not fit
 */
export function requireBootSpace(removable: readonly string[], fix: string): void {
  if (!existsSync(BOOT)) return;
  const sizes = new Map<string, number>();
  for (const name of readdirSync(BOOT)) {
    const release = KERNEL_FILE.exec(name)?.[1];
    if (release === undefined || release.includes('rescue')) continue;
    sizes.set(release, (sizes.get(release) ?? 0) + lstatSync(`${BOOT}/${name}`).size);
  }
  const { bfree, bsize } = statfsSync(BOOT);
  const freeBytes = [...sizes]
    .filter(([release]) => removable.some((name) => name.endsWith(`-${release}`)))
    .reduce((sum, [, sizeBytes]) => sum + sizeBytes, bfree * bsize);
  const neededBytes = Math.max(0, ...sizes.values()) * GROWTH;
  if (freeBytes >= neededBytes) return;
  const [needed, free] = [Math.ceil(neededBytes / 2 ** 20), Math.floor(freeBytes / 2 ** 20)];
  const problem = `The new kernel needs about ${needed} MiB in ${BOOT}, which has room for ${free} MiB.`;
  throw new AppError('CONFLICT', `${problem} ${fix}`);
}

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { bootstrappedRoot, cachedRoot } from '../../hosts/support/debian-root';
import { exec } from '../../package/support/commands';

export type Policy = 'apparmor' | 'selinux';

export interface Images {
  /** Raw disks. A guest writes to an overlay. */
  readonly disks: Readonly<Record<Policy, string>>;
  /** The private SSH key of root. */
  readonly key: string;
}

const SCRIPT = join(import.meta.dirname, 'build-images.sh');

/** Debian 13 with GRUB, built once for each version of the script. */
export async function diskImages(): Promise<Images> {
  const version = createHash('sha256').update(readFileSync(SCRIPT)).digest('hex').slice(0, 8);
  const directory = await cachedRoot(`vm-${version}`, async (draft) =>
    exec('unshare', ['--mount', 'bash', SCRIPT, await bootstrappedRoot(), draft], {
      maxBuffer: 2 ** 26,
    }),
  );
  return {
    disks: { apparmor: join(directory, 'apparmor.raw'), selinux: join(directory, 'selinux.raw') },
    key: join(directory, 'key'),
  };
}

import { cpSync, existsSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';

const BUILT = join(import.meta.dirname, '../../../dist/agent');

/**
 * Copies some built-in packs, because loading all of them is most of the CPU time of a start.
 * @param directory gets `packs`, and a link to the collectors' code unless it has that code
 * @param parts packs or their files, such as `sshd` or `linux/collectors/reboot.mjs`
 * @returns the directory of the packs
 */
export function copyPacks(directory: string, parts: readonly string[]): string {
  const packs = join(directory, 'packs');
  for (const part of parts) {
    const [pack] = part.split('/');
    for (const path of [part, `${pack}/pack.yaml`, `${pack}/parameters.yaml`])
      cpSync(join(BUILT, 'packs', path), join(packs, path), { recursive: true });
  }
  const chunks = join(directory, 'chunks');
  if (!existsSync(chunks)) symlinkSync(join(BUILT, 'chunks'), chunks);
  return packs;
}

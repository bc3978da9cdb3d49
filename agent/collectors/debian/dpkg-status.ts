import { fieldOf, stanzasOf } from './stanza';

export const STATUS_FILE = '/var/lib/dpkg/status';

/** An absent version or architecture is empty. */
export interface DpkgPackage {
  readonly name: string;
  readonly version: string;
  readonly architecture: string;
  /** Held with `apt-mark hold`. */
  readonly held: boolean;
}

/**
 * The fully installed packages in the content of dpkg's status file.
 * @param isWanted see `stanzasOf`
 */
export async function readDpkgStatus(
  pieces: AsyncIterable<Uint8Array>,
  isWanted?: (name: string) => boolean,
): Promise<DpkgPackage[]> {
  const packages: DpkgPackage[] = [];
  for await (const stanza of stanzasOf(pieces, isWanted)) {
    const [want, , state] = fieldOf(stanza, 'Status')?.split(' ') ?? [];
    const name = fieldOf(stanza, 'Package');
    if (state !== 'installed' || !name) continue;
    const version = fieldOf(stanza, 'Version') ?? '';
    const architecture = fieldOf(stanza, 'Architecture') ?? '';
    packages.push({ name, version, architecture, held: want === 'hold' });
  }
  return packages;
}

import { fieldOf, stanzasOf } from './stanza';

export const STATUS_FILE = '/var/lib/dpkg/status';

/** A package that only waits for triggers is configured and usable. */
export const INSTALLED: readonly string[] = ['installed', 'triggers-pending', 'triggers-awaited'];
/** Its files are on the host, but its installation or removal did not finish. */
export const UNFINISHED: readonly string[] = ['unpacked', 'half-configured', 'half-installed'];

/** An absent version or architecture is empty. */
export interface DpkgPackage {
  readonly name: string;
  readonly version: string;
  readonly architecture: string;
  /** Held with `apt-mark hold`. */
  readonly held: boolean;
}

/**
 * The packages in the content of dpkg's status file, by default the installed ones.
 * @param isWanted see `stanzasOf`
 */
export async function readDpkgStatus(
  pieces: AsyncIterable<Uint8Array>,
  isWanted?: (name: string) => boolean,
  states: readonly string[] = INSTALLED,
): Promise<DpkgPackage[]> {
  const packages: DpkgPackage[] = [];
  for await (const stanza of stanzasOf(pieces, isWanted)) {
    const [want, , state = ''] = fieldOf(stanza, 'Status')?.split(' ') ?? [];
    const name = fieldOf(stanza, 'Package');
    if (!states.includes(state) || !name) continue;
    const version = fieldOf(stanza, 'Version') ?? '';
    const architecture = fieldOf(stanza, 'Architecture') ?? '';
    packages.push({ name, version, architecture, held: want === 'hold' });
  }
  return packages;
}

import {
  type DpkgPackage,
  readDpkgStatus,
  STATUS_FILE,
} from '@/agent/collectors/debian/dpkg-status';
import type { Host } from '@/agent/collectors/host';

export interface InstalledPackages {
  /** By name and architecture, see `packageKey`. */
  readonly packages: ReadonlyMap<string, DpkgPackage>;
  /** The native architecture, also used for `all` packages. */
  readonly architecture: string;
}

/** @throws {HostFileError} when the status file is missing or unreadable. */
export async function readInstalledPackages(host: Host): Promise<InstalledPackages> {
  const all = await readDpkgStatus(host.stream(STATUS_FILE));
  const found = all.filter(({ version, architecture }) => version !== '' && architecture !== '');
  const architecture = found.find(({ name }) => name === 'dpkg')?.architecture ?? 'all';
  const packages = new Map(
    found.map((one) => [packageKey(one.name, one.architecture, architecture), one]),
  );
  return { packages, architecture };
}

/** A package may be installed for several architectures. `all` counts as the native one. */
export function packageKey(name: string, architecture: string, own: string): string {
  return `${name}:${architecture === 'all' ? own : architecture}`;
}

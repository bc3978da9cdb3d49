import type { Host } from '../host';

/** The collectors of one wake-up share a listing. */
const SHARED_MS = 500;

interface Listing {
  readonly atMs: number;
  readonly directory: string;
  readonly suffix: string;
  readonly names: ReadonlySet<string>;
}

const listings = new WeakMap<Host, Listing>();

/** Whether a service starts at boot. */
export function isEnabled(host: Host, service: string): boolean {
  const nowMs = host.nowMs();
  const known = listings.get(host);
  const listing = known !== undefined && nowMs - known.atMs < SHARED_MS ? known : list(host, nowMs);
  listings.set(host, listing);
  const name = `${service}${listing.suffix}`;
  // A link can outlive its package.
  return listing.names.has(name) && host.exists(`${listing.directory}/${name}`);
}

/** A service file counts only if its init system is running. Containers have none. */
function list(host: Host, atMs: number): Listing {
  const isSystemd = host.exists('/run/systemd/system');
  const directory = isSystemd
    ? '/etc/systemd/system/multi-user.target.wants'
    : '/etc/runlevels/default';
  const names = isSystemd || host.exists('/run/openrc') ? host.list(directory) : [];
  return { atMs, directory, suffix: isSystemd ? '.service' : '', names: new Set(names) };
}

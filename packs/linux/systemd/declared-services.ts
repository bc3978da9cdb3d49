import { posix } from 'node:path';
import type { Host } from '@/agent/collectors/host';
import type { MissingUnitFiles } from './missing-unit-files';
import { isGenerated, OWN_UNITS, type UnitLinks } from './unit-links';

const CLUSTERS = '/etc/postgresql';

/** The services that the host's configuration starts at boot, each with the file that says so. */
export function declaredServices(
  host: Host,
  links: UnitLinks,
  missing: MissingUnitFiles,
): ReadonlyMap<string, string> {
  const linked = [...links].filter(([name, link]) => {
    if (!name.endsWith('.service') || missing.get(name) === 'uninstalled') return false;
    const cluster = clusterDirectory(name);
    // A cluster's generated link is outdated until systemd is reloaded.
    return cluster === undefined || (!isGenerated(link) && isInstalled(host, cluster));
  });
  const declared = new Map([
    ...linked,
    ...(links.has('postgresql.service') ? automaticClusters(host) : []),
  ]);
  // A display manager is enabled by an alias.
  const alias = `${OWN_UNITS}/display-manager.service`;
  if (host.exists(alias)) declared.set(posix.basename(host.readLink(alias) ?? alias), alias);
  return declared;
}

/** The configuration of a Debian PostgreSQL cluster, given its unit; see pg_createcluster(1). */
export function clusterDirectory(unit: string): string | undefined {
  const [, version, name] = /^postgresql@([\d.]+)-(.+)\.service$/.exec(unit) ?? [];
  return name && `${CLUSTERS}/${version}/${name}`;
}

function automaticClusters(host: Host): (readonly [unit: string, directory: string])[] {
  const modeOf = (cluster: string): string | undefined =>
    /^\s*(\w+)/m.exec(host.tryText(`${cluster}/start.conf`) ?? 'auto')?.[1];
  return host
    .list(CLUSTERS)
    .flatMap((version) =>
      host
        .list(`${CLUSTERS}/${version}`)
        .map(
          (name) =>
            [`postgresql@${version}-${name}.service`, `${CLUSTERS}/${version}/${name}`] as const,
        ),
    )
    .filter(([, cluster]) => modeOf(cluster) === 'auto' && isInstalled(host, cluster));
}

/** pg_dropcluster leaves the directory if it has files of the operator's. */
function isInstalled(host: Host, cluster: string): boolean {
  const version = posix.basename(posix.dirname(cluster));
  return (
    ['start.conf', 'postgresql.conf'].some((file) => host.exists(`${cluster}/${file}`)) &&
    host.exists(`/usr/lib/postgresql/${version}/bin/pg_ctl`)
  );
}

import type { Cluster } from './cluster';
import { type Item, someOf } from './item';

/** Items have the same names on every host, so that alerting groups them into one alert. */
export function quorumItems({ quorum, peers, configured }: Cluster): Item[] {
  const name = 'quorum';
  if (quorum === undefined) {
    const text = 'this Proxmox node has no quorum: it is not connected to its cluster';
    return configured.isCluster ? [{ name, state: 'critical', text }] : [];
  }
  const members = peers.map(({ name: peer, isOnline }): Item => {
    const text = `Proxmox node ${peer} is ${isOnline ? 'online' : 'offline'}`;
    // Without quorum, this host may be the one that is cut off.
    const problem = quorum.isQuorate ? 'warning' : 'skipped';
    return { name: `node ${peer}`, state: isOnline ? 'ok' : problem, text };
  });
  const offline = peers.filter(({ isOnline }) => !isOnline).map((peer) => peer.name);
  const online = 1 + peers.length - offline.length;
  const cause =
    quorum.isQuorate || offline.length === 0 ? '' : `; no contact with ${someOf(offline)}`;
  const text = `Proxmox cluster ${quorum.name} has ${quorum.isQuorate ? '' : 'no '}quorum, with ${online} of ${peers.length + 1} nodes online${cause}`;
  return [{ name, state: quorum.isQuorate ? 'ok' : 'critical', text }, ...members];
}

import { randomInt } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createClusterApi } from '@/agent/api/local/create-cluster-api';
import { Cluster } from '@/agent/cluster/cluster';
import { gossipDirectory } from '@/agent/cluster/create-cluster';
import { openIdentity } from '@/agent/cluster/identity';
import type { LocalMetadata } from '@/agent/cluster/local-metadata';
import { systemGossip } from '@/agent/cluster/system-gossip';
import { type ResolvedGossipSettings, resolveGossip } from '@/agent/config/gossip-settings';
import { NO_CHECKS } from '@/common/base/check-counts';
import { systemClock } from '@/common/node/system-clock';
import { systemRandom } from '@/common/node/system-random';
import { QuietLog } from '../../support/quiet-log';

/** Agent gossip components on real local sockets, each with its own folder. */
export class ClusterRig {
  /** A random loopback address, so that agents of other tests do not discover it. */
  readonly host = `127.${randomInt(1, 255)}.${randomInt(1, 255)}.${randomInt(1, 255)}`;
  readonly directory = mkdtempSync(join(tmpdir(), 'opsbro-cluster-'));
  readonly #open = new Set<Cluster>();

  /** Creates a member without starting it. The same name gives the same identity. */
  create(
    name: string,
    own: Partial<ResolvedGossipSettings> & { zone?: string; facts?: Partial<LocalMetadata> } = {},
  ) {
    const { zone = '', facts, ...choice } = own;
    const dataDirectory = join(this.directory, name);
    mkdirSync(dataDirectory, { recursive: true, mode: 0o700 });
    const log = new QuietLog();
    const identity = openIdentity(dataDirectory);
    const seams = systemGossip({ clock: systemClock, log, dataDirectory });
    const said = {
      name,
      hostname: name,
      groups: [],
      roles: [],
      checks: NO_CHECKS,
      teller: 'none' as const,
      reachesServer: false,
      agentVersion: '1.2.3',
    };
    const told = { ...said, ...facts };
    const cluster = new Cluster({
      ...seams,
      clock: systemClock,
      random: systemRandom(),
      log,
      choice: {
        ...resolveGossip([]),
        profile: 'local',
        listen: { host: this.host, port: null },
        ...choice,
      },
      zone,
      directory: gossipDirectory(dataDirectory),
      own: () => told,
    });
    this.#open.add(cluster);
    const { nodeId } = identity;
    const api = createClusterApi({ cluster, nodeId, ...seams });
    return { name, cluster, api, log, nodeId, dataDirectory, facts: told };
  }

  async start(...given: Parameters<ClusterRig['create']>) {
    const member = this.create(...given);
    await member.cluster.start();
    return member;
  }

  async end(): Promise<void> {
    await Promise.all([...this.#open].map((cluster) => cluster.stop()));
    rmSync(this.directory, { recursive: true, force: true });
  }
}

export type RiggedMember = ReturnType<ClusterRig['create']>;

/** One member's view of another, by name; undefined if unknown. */
export function stateOf(who: RiggedMember, of: RiggedMember): string | undefined {
  const members = who.cluster.membership?.members() ?? [];
  return members.find(({ metadata }) => metadata.id === of.nodeId)?.state;
}

/** Full agents in one process, each repeatedly writing its own file. */

import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from '@/agent/cluster/cluster';
import { writeKeyFile } from '@/agent/cluster/transport/key-file';
import { NO_LOG } from '@/agent/collectors/no-log';
import { DEFAULT_ZONE as zone } from '@/common/fleet/member';
import { SmallFleet } from '../integration/small-fleet';

export interface EnforcingPlan {
  readonly folder: string;
  readonly fingerprint: string;
  readonly clusterSize: number;
  readonly intervalMs: number;
  /** Enrolled already, each with its data in `<folder>/<name>`. */
  readonly agents: readonly {
    readonly name: string;
    readonly url: string;
    readonly cluster: number;
  }[];
}

/** `joined`: it knows most of its cluster. `run`: its generator has run since the start. */
export interface EnforcingEvent {
  readonly name: string;
  readonly is: 'joined' | 'run' | 'changed' | 'paused' | 'resumed';
  readonly atMs: number;
}

const START_APART_MS = 600;
const ZONE_KEY = new Uint8Array(32).fill(7);

const { folder, fingerprint, agents, clusterSize, intervalMs } = JSON.parse(
  process.argv[2] ?? '',
) as EnforcingPlan;
const fleet = new SmallFleet({ url: '', fingerprint });
const packsDirectory = join(folder, 'no-packs');
mkdirSync(packsDirectory, { recursive: true });
writeFileSync(join(fleet.owner, 'allowlist.yaml'), `enforce: [generator]\nfiles: [${folder}/]\n`);
process.on('disconnect', () => process.exit());

function writePack(directory: string): void {
  const pack = join(directory, 'packs/local/lab');
  mkdirSync(join(pack, 'generators/templates'), { recursive: true });
  writeFileSync(join(pack, 'pack.yaml'), 'name: lab\nversion: 1.0.0\nsummary: x\n');
  writeFileSync(join(pack, 'generators/templates/time'), '{{ now() }}\n');
  const generator = `summary: x\ninterval: ${intervalMs / 1_000}s\npath: ${directory}/written/time\ntemplate: time\n`;
  writeFileSync(join(pack, 'generators/time.yaml'), generator);
  mkdirSync(join(directory, 'written'), { recursive: true });
}

/** The first agent to gossip is the seed of its cluster, across processes. */
function meet(cluster: Cluster, number: number): void {
  const path = join(folder, `seed-${number}`);
  const [own] = cluster.membership?.self.metadata.addresses ?? [];
  if (own === undefined || cluster.membership?.members().length !== 1) return;
  appendFileSync(path, `${own}\n`);
  cluster.setServerSeeds(readFileSync(path, 'utf8').split('\n', 1));
}

for (const { name, url, cluster } of agents) {
  const directory = join(folder, name);
  const tell = (is: EnforcingEvent['is'], atMs = Date.now()) => process.send?.({ name, is, atMs });
  const log = {
    ...NO_LOG,
    part: () => log,
    info(message: string, { id, to }: Record<string, unknown> = {}) {
      // A change ID begins with its start time.
      if (message === 'change applied') tell('changed', Number.parseInt(String(id), 36));
      if (message.startsWith('fleet kill switch changed')) tell(to === 'resumed' ? to : 'paused');
    },
  };
  writePack(directory);
  writeKeyFile(directory, zone, {
    entries: [{ zone, state: 'use', bytes: ZONE_KEY }],
    masterKey: undefined,
  });
  const { agent } = await fleet.join(name, { url, directory, log, packsDirectory });
  void agent.monitoring.generators.run('lab.time').then(() => tell('run'));
  const looking = setInterval(() => {
    meet(agent.cluster, cluster);
    if ((agent.cluster.membership?.members().length ?? 0) < 0.9 * clusterSize) return;
    clearInterval(looking);
    tell('joined');
  }, 2_000);
  await sleep(START_APART_MS);
}

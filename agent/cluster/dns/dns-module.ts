import type { AgentConfig } from '@/agent/config/config';
import { socketAddressText } from '@/agent/config/socket-address';
import type { AgentModule } from '@/agent/platform/agent-module';
import type { Clock } from '@/common/base/clock';
import { Job } from '@/common/base/job';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import type { Cluster } from '../cluster';
import { RoleHealthCache } from '../health/role-health-cache';
import type { ZonePeers } from '../zone-peers';
import { CatalogFile, type SavedCatalog } from './catalog-file';
import { listenForDns } from './dns-listener';
import { DnsResponder } from './dns-responder';
import { addressesOf } from './entry-records';
import { httpSdTargets, type TargetGroup } from './http-sd';
import { LiveCatalog } from './live-catalog';
import { NameTable } from './name-table';
import type { CatalogNode } from './service-catalog';

const REFRESH_MS = 500;

export interface DnsModuleDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly config: Pick<AgentConfig, 'dns' | 'dataDirectory'>;
  readonly cluster: Cluster;
  readonly peers: ZonePeers;
}

export interface DnsName {
  readonly name: string;
  readonly addresses: readonly string[];
}

export interface DnsModule extends AgentModule {
  /** Each name in its short form, with the addresses of its healthy nodes. */
  names(): readonly DnsName[];
  httpSd(query: URLSearchParams): readonly TargetGroup[];
}

/** @throws the system error if the port cannot be opened */
export async function startDns(deps: DnsModuleDeps): Promise<DnsModule> {
  const { clock, random, log, cluster, peers } = deps;
  const { address, port, domain, ttl, ignoreChecks } = deps.config.dns;
  const ports = new Map(Object.entries(deps.config.dns.ports));
  const settings = { domain, ttlSeconds: Math.floor(ttl / 1_000), ports: deps.config.dns.ports };
  const responder = new DnsResponder(settings.ttlSeconds, random);
  const health = new RoleHealthCache(peers, clock);
  const file = new CatalogFile(deps.config.dataDirectory, clock, log);
  const live = new LiveCatalog({ clock, cluster, health, ignoreChecks, settings }, file.read());
  let served: SavedCatalog | undefined;

  function catalog(): readonly CatalogNode[] {
    cluster.requireGossip();
    return live.read()?.nodes ?? [];
  }

  async function rebuild(): Promise<void> {
    const current = live.read();
    if (current !== served) responder.setCatalog(current);
    served = current;
  }

  /** Saving carried names would keep them from ever expiring in a crash loop. */
  async function save(signal: AbortSignal): Promise<void> {
    if (served === undefined) await file.remove();
    else if (!live.isCarried) await file.save(served, signal);
  }

  await rebuild();
  const close = await listenForDns(responder, address, port, clock);
  const onError = (reason: string) => log.error('DNS refresh failed', { reason });
  // Separate loops, so that a slow member or disk cannot delay the removal of a dead one.
  const loops = [rebuild, () => health.refresh()].map((run) =>
    new Job({ clock, pauseMs: REFRESH_MS, run, onError }).start(),
  );
  const saving = new Job({ clock, pauseMs: REFRESH_MS, run: save, onError }).start();
  return {
    names: () =>
      [...new NameTable(catalog(), domain, ports).published]
        .filter(([name]) =>
          /.\.(node|group|role|service|zone)\.$/.test(name.slice(0, -domain.length)),
        )
        .map(([name, entry]) => ({
          name,
          addresses: [...entry.nodes].flatMap((node) =>
            entry.targets ? addressesOf(entry, node) : node.addresses,
          ),
        }))
        .sort((one, other) => one.name.localeCompare(other.name)),
    httpSd: (query) => httpSdTargets(catalog(), query, ports),
    status: () => ({
      state: cluster.membership === undefined ? 'error' : 'running',
      detail: cluster.status.reason || `.${domain} on ${socketAddressText(address, port)}`,
      counters: responder.counters,
    }),
    async stop() {
      close();
      for (const loop of loops) void loop.stop();
      await saving.stop();
    },
  };
}

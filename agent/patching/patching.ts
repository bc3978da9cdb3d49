import type { Cluster } from '@/agent/cluster/cluster';
import type { ZonePeers } from '@/agent/cluster/zone-peers';
import type { CollectorRunner } from '@/agent/collectors/runner';
import type { AgentDeps } from '@/agent/runtime/agent-deps';
import type { Monitoring } from '@/agent/runtime/monitoring';
import { Job } from '@/common/base/job';
import type { MemberView } from '@/common/fleet/member';
import {
  CHANGING_GROUP,
  DRAINING_GROUP,
  type PatchStatus,
  type PatchTask,
} from '@/common/fleet/patch';
import { ChangeDrain } from './drain/change-drain';
import { DrainPeers } from './drain/drain-peers';
import { generatorsListing, syncListingGenerators } from './drain/listing-generators';
import type { HostTurn } from './host-turn';
import type { ListRefresher } from './list-refresher';
import { type SyncDeps, type SyncRequest, syncGenerators } from './sync-generators';
import { patchDirectory, TurnStore } from './turn-store';

export interface PatchingParts {
  readonly runner: CollectorRunner;
  readonly onDrainChanged: () => void;
  bootId(): string;
  monitoring(): Monitoring;
  cluster(): Cluster;
}

type Deps = Pick<
  AgentDeps,
  'clock' | 'random' | 'log' | 'config' | 'configPath' | 'version' | 'host'
>;

/** This host's part in patch runs, and its drains. The code for a turn is loaded on demand. */
export class Patching {
  /** Drains the host for the changes of rules. */
  readonly drain: ChangeDrain;
  readonly #deps: Deps;
  readonly #parts: PatchingParts;
  readonly #drainedBy: SyncDeps['drainedBy'] = new WeakSet();
  readonly #store: TurnStore;
  #turn: Promise<HostTurn> | undefined;
  #refresher: ListRefresher | undefined;
  #refreshJob: Job | undefined;

  constructor(deps: Deps, parts: PatchingParts) {
    this.#deps = deps;
    this.#parts = parts;
    this.#store = new TurnStore(deps.config.dataDirectory, deps.log.part('patching'));
    // Revoking the permission ends a drain, because the server can no longer do so.
    if (this.#store.turn?.isDraining && !deps.config.updates.allow.includes('install'))
      this.#store.clear();
    this.drain = new ChangeDrain({
      ...deps,
      log: deps.log.part('drain'),
      directory: patchDirectory(deps.config.dataDirectory),
      runner: parts.runner,
      monitoring: () => parts.monitoring(),
      others: () => {
        const selfId = parts.cluster().membership?.self.metadata.id;
        return this.#members().filter(({ metadata }) => metadata.id !== selfId);
      },
      isDrainedByPatchRun: () => this.#store.turn?.isDraining === true,
      onChange: () => parts.onDrainChanged(),
    });
  }

  /** Resumes an interrupted drain, and responds to the drains of other members. */
  startDrains(peers: ZonePeers): void {
    const { clock } = this.#deps;
    this.drain.start(
      new DrainPeers({
        clock,
        peers,
        members: () => this.#members(),
        lists: (services) =>
          generatorsListing(services, this.#parts.monitoring().generators).length > 0,
        sync: (nodeId, isDraining) =>
          syncListingGenerators(
            { nodeId, isDraining },
            this.#syncDeps(),
            this.#members(),
            clock.wallMs(),
          ),
      }),
    );
  }

  /** A host that does not allow updates never contacts its repositories. */
  start(): void {
    const { clock, config, log } = this.#deps;
    if (!config.updates.allow.includes('install') || !config.updates.refresh) return;
    this.#refreshJob = new Job({
      clock,
      pauseMs: 300_000,
      run: () => this.#refresh(),
      onError: (reason) => log.warn('cannot refresh the package lists', { reason }),
    }).start();
  }

  stop(): void {
    void this.#refreshJob?.stop();
    this.drain.stop();
  }

  async #refresh(): Promise<void> {
    const { clock, random, config } = this.#deps;
    const { runner } = this.#parts;
    const { ListRefresher, refreshLauncher } = await import('./list-refresher');
    const { hostRefusals } = await import('./host-refusals');
    this.#refresher ??= new ListRefresher({
      clock,
      random,
      launcher: refreshLauncher(clock, `${patchDirectory(config.dataDirectory)}/refresh`),
      // A turn without a baseline has only downloaded, and may never continue.
      mayRefresh: () => !this.#store.turn?.baseline && hostRefusals(config).install === '',
      onFinished: () => void runner.runNow('package_updates').catch(() => undefined),
    });
    await this.#refresher.tick();
  }

  /** Groups that only gossip carries. */
  gossipGroups(): readonly string[] {
    return [
      ...(this.#store.turn?.isDraining ? [DRAINING_GROUP] : []),
      ...(this.drain.isDraining ? [CHANGING_GROUP] : []),
    ];
  }

  async status(verify?: readonly string[]): Promise<PatchStatus> {
    return (await this.#load()).status(verify);
  }

  async perform(task: PatchTask): Promise<void> {
    await (await this.#load()).perform(task);
  }

  /** Returns the host to service at its owner's request. */
  async end(): Promise<{ wasDraining: boolean }> {
    const wasDraining = this.gossipGroups().length > 0;
    (await this.#load()).end();
    this.drain.release();
    return { wasDraining };
  }

  syncGenerators(request: SyncRequest): Promise<string> {
    return syncGenerators(request, this.#syncDeps(), this.#members(), this.#deps.clock.wallMs());
  }

  #syncDeps(): SyncDeps & Pick<Monitoring, 'generators'> {
    const { generators, enforcement } = this.#parts.monitoring();
    return { generators, pause: enforcement.pause, drainedBy: this.#drainedBy };
  }

  #members(): readonly MemberView[] {
    return this.#parts.cluster().membership?.members() ?? [];
  }

  #load(): Promise<HostTurn> {
    const { runner, bootId, monitoring, cluster, onDrainChanged } = this.#parts;
    this.#turn ??= import('./host-turn').then(
      ({ HostTurn }) =>
        new HostTurn({
          ...this.#deps,
          runner,
          store: this.#store,
          bootId: bootId(),
          monitoring: monitoring(),
          isGossiping: () => cluster().membership !== undefined,
          onDrainChanged,
        }),
    );
    return this.#turn;
  }
}

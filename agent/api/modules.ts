import { existsSync, rmSync } from 'node:fs';
import type { Cluster } from '@/agent/cluster/cluster';
import { catalogPath } from '@/agent/cluster/dns/catalog-path';
import { EXEC_DISABLED, EXEC_DISABLED_CODE, EXEC_TOPIC } from '@/agent/cluster/exec/exec-topic';
import type { KeyValues } from '@/agent/cluster/kv/key-values';
import type { ZonePeers } from '@/agent/cluster/zone-peers';
import type { CollectorParameters } from '@/agent/collectors/define-collector';
import type { AgentConfig } from '@/agent/config/config';
import type { PackStore } from '@/agent/packs/pack-store';
import type { AgentEvents } from '@/agent/platform/agent-events';
import type { AgentModule } from '@/agent/platform/agent-module';
import type { Cancel, Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import { execCall, type JobStatus, jobWithoutOutput } from '@/common/fleet/exec';
import type { NodeModules } from '@/common/fleet/exec-view';
import type { ModuleStatus } from '@/common/fleet/module-status';
import type { PatchTask } from '@/common/fleet/patch';
import type { ZoneModule } from '@/common/fleet/zone';
import type { ModuleApplied, ZoneModules } from '@/common/protocol/zone-config';

export interface ModuleDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly config: AgentConfig;
  readonly cluster: Cluster;
  readonly peers: ZonePeers;
  readonly keyValues: KeyValues;
  readonly bus: AgentEvents;
  readonly packStore?: PackStore | undefined;
  /** `PATH` for the programs that modules run. */
  readonly searchPath: string;
  /** Fingerprints of the keys of this node's server. */
  serverKeys(): readonly string[];
  patch?(task: PatchTask): Promise<void>;
  /** The parameters of a loaded pack. */
  parametersOf?(pack: string): CollectorParameters | undefined;
}

interface ModuleDefinition {
  /** The setting that turns it on. */
  readonly setting: string;
  /** A file that must not be used once the module is off. */
  cachePath?(dataDirectory: string): string;
  isEnabled(config: AgentConfig, zone: ZoneModules): boolean;
  start(deps: ModuleDeps & { zoneModules(): ZoneModules }): Promise<AgentModule>;
}

const MODULES = {
  exec: {
    setting: 'exec.allow, logs.units, logs.files or logs.containers',
    isEnabled: ({ exec, logs, updates, upgrades }) =>
      [exec.allow, exec.masterKeyFile, ...Object.values(logs), updates.allow, upgrades.keys].some(
        ({ length }) => length > 0,
      ),
    start: async (deps) => new (await import('@/agent/cluster/exec/exec-module')).ExecModule(deps),
  },
  raft: {
    setting: 'raft.enabled',
    isEnabled: ({ raft }, zone) => raft.enabled ?? zone.raft,
    start: async (deps) => new (await import('@/agent/cluster/raft/raft-module')).RaftModule(deps),
  },
  packSync: {
    setting: 'packSync.enabled',
    isEnabled: ({ packSync }) => packSync.enabled,
    start: async (deps) => new (await import('@/agent/cluster/pack-sync/pack-sync')).PackSync(deps),
  },
  dns: {
    setting: 'dns.enabled',
    cachePath: catalogPath,
    isEnabled: ({ dns }, zone) => dns.enabled ?? zone.dns,
    start: async (deps) => (await import('@/agent/cluster/dns/dns-module')).startDns(deps),
  },
  websocket: {
    setting: 'websocket.enabled',
    isEnabled: ({ websocket }) => websocket.enabled,
    start: async (deps) => (await import('./websocket/event-stream')).startEventStream(deps),
  },
  nagios: {
    setting: 'nagios.enabled',
    isEnabled: ({ nagios }) => nagios.enabled,
    start: async (deps) =>
      new (await import('@/agent/cluster/nagios/nagios-export')).NagiosExport(deps),
  },
} satisfies Record<string, ModuleDefinition>;

type ModuleName = keyof typeof MODULES;
type Running<Name extends ModuleName> = Awaited<ReturnType<(typeof MODULES)[Name]['start']>>;

const NAMES = Object.keys(MODULES) as ModuleName[];
/** A port may become free, or a missing file may appear. */
const RETRY_MS = 30_000;
const NO_ZONE_MODULES: ZoneModules = { dns: false, raft: false };

/**
 * Loads and runs the modules that the host or its zone enables. A module that cannot start does not
 * stop the agent.
 */
export class Modules {
  readonly #deps: ModuleDeps;
  readonly #running = new Map<ModuleName, AgentModule>();
  readonly #errors = new Map<ModuleName, string>();
  readonly #starting = new Set<ModuleName>();
  readonly #retries = new Map<ModuleName, Cancel>();
  #zoneModules = NO_ZONE_MODULES;
  #isActive = false;

  constructor(deps: ModuleDeps) {
    this.#deps = deps;
    deps.peers.serve(EXEC_TOPIC, ({ id }, body) => this.execute(id, body));
  }

  async start(): Promise<void> {
    this.#isActive = true;
    await this.#reconcile();
  }

  async stop(): Promise<void> {
    this.#isActive = false;
    await Promise.all(NAMES.map((name) => this.#stop(name)));
  }

  /** Starts and stops the modules that the host's configuration leaves to the zone. */
  async applyZoneModules(zoneModules: ZoneModules = NO_ZONE_MODULES): Promise<void> {
    this.#zoneModules = zoneModules;
    await this.#reconcile();
  }

  /** Call before this node moves to another zone. A failure does not prevent the move. */
  async leaveZone(): Promise<void> {
    try {
      await this.find('raft')?.resign();
    } catch (error) {
      this.#deps.log.part('raft').warn('failed to leave the voters', { reason: messageOf(error) });
    }
  }

  /** The effect of a zone's switch on this node. */
  applied(name: ZoneModule): ModuleApplied {
    const isHostSetting = this.#deps.config[name].enabled !== undefined;
    if (this.#isEnabled(name) && !this.#running.has(name) && !this.#errors.has(name)) {
      return { state: 'starting', isHostSetting, error: '' };
    }
    const { state, detail } = this.find(name)?.status() ?? this.#inactive(name);
    const bootstrapError = name === 'raft' ? this.find(name)?.bootstrapError : undefined;
    return { state, isHostSetting, error: state === 'error' ? detail : (bootstrapError ?? '') };
  }

  find<Name extends ModuleName>(name: Name): Running<Name> | undefined {
    return this.#running.get(name) as Running<Name> | undefined;
  }

  /** @throws {AppError} CONFLICT with the reason why it is not running */
  get<Name extends ModuleName>(name: Name): Running<Name> {
    const module = this.find(name);
    if (module !== undefined) return module;
    const reason = this.#inactive(name).detail;
    throw new AppError('CONFLICT', `The ${name} module is not running on this node. ${reason}`);
  }

  /** Handles an exec call for this node. @param caller a node ID, or `server` */
  execute(caller: string, call: unknown): JobStatus {
    const reason = this.#errors.get('exec') ?? EXEC_DISABLED;
    const module = this.find('exec');
    if (module !== undefined) return module.handle(caller, call);
    if (execCall.safeParse(call).data?.call !== 'poll') {
      const codes = !this.#errors.has('exec') && { reasonCode: EXEC_DISABLED_CODE };
      return { ...jobWithoutOutput('refused', reason), ...codes };
    }
    // The command was started before a restart, so it must not be reported as refused.
    const isRestarting = this.#isEnabled('exec') && !this.#errors.has('exec');
    return isRestarting ? jobWithoutOutput('running') : jobWithoutOutput('lost', reason);
  }

  /** Passes an exec call from the local socket to a node of the zone. */
  relayExecution(nodeId: string, call: unknown): Promise<unknown> {
    return this.#deps.peers.request(nodeId, EXEC_TOPIC, call);
  }

  async describe(): Promise<NodeModules & { allowedCommands: readonly string[] }> {
    const { answers, exec } = this.#deps.config;
    return {
      modules: this.status(),
      raft: (await this.find('raft')?.state()) ?? null,
      allowedCommands: answers === 'all' ? exec.allow : [],
    };
  }

  /** Empty while Raft works or is not used. */
  get raftProblem(): string {
    const error = this.#errors.get('raft');
    const failure = error ? `Raft in ${this.#deps.peers.zone} cannot start: ${error}` : '';
    return this.find('raft')?.problem ?? failure;
  }

  status(): ModuleStatus[] {
    return NAMES.map((name) => ({ name, ...(this.find(name)?.status() ?? this.#inactive(name)) }));
  }

  #isEnabled(name: ModuleName): boolean {
    const definition: ModuleDefinition = MODULES[name];
    return definition.isEnabled(this.#deps.config, this.#zoneModules);
  }

  #shouldRun(name: ModuleName): boolean {
    return this.#isActive && this.#isEnabled(name);
  }

  async #reconcile(): Promise<void> {
    await Promise.all(
      NAMES.map((name) => (this.#shouldRun(name) ? this.#start(name) : this.#stop(name))),
    );
  }

  #inactive(name: ModuleName): Omit<ModuleStatus, 'name'> {
    if (this.#isEnabled(name)) {
      return { state: 'error', detail: this.#errors.get(name) ?? 'Not started yet.', counters: {} };
    }
    const followsZone =
      (name === 'dns' || name === 'raft') && this.#deps.config[name].enabled === undefined;
    const alternative = followsZone ? ", or enable it for the node's zone on the server" : '';
    const detail = `Set ${MODULES[name].setting} in agent.yaml${alternative}.`;
    return { state: 'off', detail, counters: {} };
  }

  async #start(name: ModuleName): Promise<void> {
    if (this.#running.has(name) || this.#starting.has(name)) return;
    this.#retries.get(name)?.();
    this.#starting.add(name);
    const log = this.#deps.log.part(name.toLowerCase());
    try {
      const zoneModules = (): ZoneModules => this.#zoneModules;
      this.#running.set(name, await MODULES[name].start({ ...this.#deps, log, zoneModules }));
      this.#errors.delete(name);
      log.info('module started');
    } catch (error) {
      const reason = messageOf(error);
      if (reason !== this.#errors.get(name)) log.error('module cannot start', { reason });
      this.#errors.set(name, reason);
      this.#retries.set(
        name,
        this.#deps.clock.after(RETRY_MS, () => void this.#start(name)),
      );
    }
    this.#starting.delete(name);
    if (!this.#shouldRun(name)) await this.#stop(name);
  }

  #removeCache(name: ModuleName): void {
    const definition: ModuleDefinition = MODULES[name];
    const path = definition.cachePath?.(this.#deps.config.dataDirectory);
    try {
      if (path !== undefined && existsSync(path)) rmSync(path);
    } catch (error) {
      this.#deps.log.warn('failed to remove a cache', { path, reason: messageOf(error) });
    }
  }

  async #stop(name: ModuleName): Promise<void> {
    this.#retries.get(name)?.();
    this.#errors.delete(name);
    const stopped = this.#running.get(name)?.stop();
    if (this.#isActive) this.#removeCache(name);
    if (this.#running.delete(name) && this.#isActive)
      this.#deps.log.part(name.toLowerCase()).info('module stopped');
    await stopped;
  }
}

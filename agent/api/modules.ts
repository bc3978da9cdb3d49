import type { Cluster } from '@/agent/cluster/cluster';
import { EXEC_DISABLED, EXEC_TOPIC } from '@/agent/cluster/exec/exec-topic';
import type { KeyValues } from '@/agent/cluster/kv/key-values';
import type { ZonePeers } from '@/agent/cluster/zone-peers';
import type { CollectorParameters } from '@/agent/collectors/define-collector';
import type { AgentConfig } from '@/agent/config/config';
import type { PackStore } from '@/agent/packs/pack-store';
import type { AgentEvents } from '@/agent/platform/agent-events';
import type { AgentModule } from '@/agent/platform/agent-module';
import type { Clock } from '@/common/base/clock';
import { AppError, messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import { execCall, type JobStatus, jobWithoutOutput } from '@/common/fleet/exec';
import type { NodeModules } from '@/common/fleet/exec-view';
import type { ModuleStatus } from '@/common/fleet/module-status';
import type { PatchTask } from '@/common/fleet/patch';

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
  isEnabled(config: AgentConfig): boolean;
  start(deps: ModuleDeps): Promise<AgentModule>;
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
    isEnabled: ({ raft }) => raft.enabled,
    start: async (deps) => new (await import('@/agent/cluster/raft/raft-module')).RaftModule(deps),
  },
  packSync: {
    setting: 'packSync.enabled',
    isEnabled: ({ packSync }) => packSync.enabled,
    start: async (deps) => new (await import('@/agent/cluster/pack-sync/pack-sync')).PackSync(deps),
  },
  dns: {
    setting: 'dns.enabled',
    isEnabled: ({ dns }) => dns.enabled,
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

/** Loads and runs the configured modules. A module that cannot start does not stop the agent. */
export class Modules {
  readonly #deps: ModuleDeps;
  readonly #running = new Map<ModuleName, AgentModule>();
  readonly #errors = new Map<ModuleName, string>();
  #isStopped = false;

  constructor(deps: ModuleDeps) {
    this.#deps = deps;
    deps.peers.serve(EXEC_TOPIC, ({ id }, body) => this.execute(id, body));
  }

  async start(): Promise<void> {
    await Promise.all(NAMES.filter((name) => this.#isEnabled(name)).map((n) => this.#start(n)));
  }

  stop(): void {
    this.#isStopped = true;
    for (const module of this.#running.values()) module.stop();
    this.#running.clear();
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
    if (execCall.safeParse(call).data?.call !== 'poll') return jobWithoutOutput('refused', reason);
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
    return MODULES[name].isEnabled(this.#deps.config);
  }

  #inactive(name: ModuleName): Omit<ModuleStatus, 'name'> {
    if (this.#isEnabled(name)) {
      return { state: 'error', detail: this.#errors.get(name) ?? 'Not started yet.', counters: {} };
    }
    return { state: 'off', detail: `Set ${MODULES[name].setting} in agent.yaml.`, counters: {} };
  }

  async #start(name: ModuleName): Promise<void> {
    if (this.#isStopped) return;
    const log = this.#deps.log.part(name.toLowerCase());
    try {
      const module = await MODULES[name].start({ ...this.#deps, log });
      if (this.#isStopped) module.stop();
      else this.#running.set(name, module);
      log.info('module started');
    } catch (error) {
      const reason = messageOf(error);
      if (reason !== this.#errors.get(name)) log.error('module cannot start', { reason });
      this.#errors.set(name, reason);
      this.#deps.clock.after(RETRY_MS, () => void this.#start(name));
    }
  }
}

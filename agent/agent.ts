import { EventEmitter } from 'node:events';
import { join } from 'node:path';
import { HOST_SHUTDOWN } from '@/common/fleet/agent-stop';
import { COLLECTOR_STATES, type CollectorState } from '@/common/fleet/collector';
import { type DesiredState, NO_DESIRED_STATE } from '@/common/fleet/desired-state';
import { Reactions } from './alerting/reactions';
import { type AgentInfo, agentInfo } from './api/agent-info';
import { Modules } from './api/modules';
import { createOperations, type Operations } from './api/operations';
import { createRequestHandlers } from './api/requests/create-request-handlers';
import { RequestDispatcher } from './api/requests/request-dispatcher';
import type { Cluster } from './cluster/cluster';
import { createCluster } from './cluster/create-cluster';
import { describeHealth, HEALTH_TOPIC, healthRequest } from './cluster/health/node-health';
import { KeyValues } from './cluster/kv/key-values';
import { ZonePeers } from './cluster/zone-peers';
import { CollectorMemory } from './collectors/collector-memory';
import { CollectorOutages } from './collectors/collector-outages';
import { hostingDrivers } from './collectors/hosting-drivers';
import { CollectorRunner } from './collectors/runner';
import { ConnectionSampler } from './collectors/sockets/connection-sampler';
import { openSteadyTime } from './collectors/steady-time';
import { knownNodes } from './compliance/generators/cluster-values';
import { syncRevocation } from './compliance/generators/sync-revocation';
import { FleetRestrictions } from './compliance/safeguards/fleet/fleet-restrictions';
import { configurationFacts } from './config/configuration-facts';
import type { NodeGroups } from './monitoring/detection/node-groups';
import { openNodeGroups } from './monitoring/detection/open-node-groups';
import {
  type AgentEvaluators,
  createAgentEvaluators,
} from './monitoring/expression/agent-evaluators';
import { clusterFacts } from './monitoring/expression/cluster-facts';
import { createMachineFacts } from './monitoring/expression/machine-facts';
import { Watches } from './monitoring/watches';
import type { Packs } from './packs/pack-store';
import { Patching } from './patching/patching';
import type { AgentEvents } from './platform/agent-events';
import type { FileGuard } from './platform/private-files';
import { createReporter } from './reporting/create-reporter';
import { EvidenceReporter } from './reporting/evidence-reporter';
import { MembershipReporter } from './reporting/membership-reporter';
import type { Reporter } from './reporting/reporter';
import type { AgentDeps } from './runtime/agent-deps';
import { type AgentProblem, agentProblems } from './runtime/agent-problems';
import { agentFileGuard, agentPrivatePaths } from './runtime/file-guard';
import { isHostShuttingDown } from './runtime/host-shutdown';
import { Monitoring } from './runtime/monitoring';
import { type ReportedReboot, reportedReboots } from './runtime/reboots/reboot-log';
import { ClusterUplink } from './uplink/cluster-uplink';
import { machineIds } from './uplink/enrol/machine-ids';
import { EnrolledMembers } from './uplink/enrolled-members';
import { readServerFile } from './uplink/server-file';

/** The agent of one host: runs collectors, reports their results and serves requests. */
export class Agent {
  readonly #deps: AgentDeps;
  readonly #bus: AgentEvents = new EventEmitter();
  /** Operations with the permissions of a local caller. */
  readonly operations: Operations;
  /** This node's groups. */
  readonly groups: NodeGroups;
  /** The gossip cluster that this agent belongs to. */
  readonly cluster: Cluster;
  /** The key-value store of its zone. */
  readonly keyValues: KeyValues;
  /** Optional parts, such as the DNS server. */
  readonly modules: Modules;
  /** This host's part in patch runs. */
  readonly patching: Patching;
  /** Log alerts and what must be running. */
  readonly watches: Watches;
  readonly #peers: ZonePeers;
  readonly #enrolled: EnrolledMembers;
  readonly #runner: CollectorRunner;
  readonly collectorOutages: CollectorOutages;
  readonly #evaluators: AgentEvaluators;
  /** Checks, detectors and roles of this machine. */
  readonly monitoring: Monitoring;
  readonly #startedMs: number;
  readonly #startedNowMs: number;
  readonly #clusterUplink: ClusterUplink;
  /** Handlers and fallback notifications. */
  readonly reactions: Reactions;
  readonly #reporter: Reporter;
  readonly #evidence: EvidenceReporter;
  readonly #connections: ConnectionSampler;
  readonly #requests: RequestDispatcher;
  readonly #memberReporter: MembershipReporter;
  #packs: Packs;
  #desired: DesiredState = NO_DESIRED_STATE;

  constructor(deps: AgentDeps) {
    const { clock, random, host, uplink, config, packs, log } = deps;
    this.#packs = packs;
    this.#deps = deps;
    this.#startedMs = clock.wallMs();
    this.#startedNowMs = clock.nowMs();
    const fileGuard = agentFileGuard(deps, {
      packs: () => this.#packs.tree.packs,
      secretFiles: () => this.monitoring.enforcement.passes.deps.states.secretFiles(),
    });
    this.watches = new Watches({
      fileGuard,
      allowedLogs: config.logs,
      groups: () => this.groups.names(),
      names: () => [uplink.nodeId, this.name, host.hostname],
      serverUrl: () => uplink.status().serverUrl,
      onAccounts: (inventory) => this.#bus.emit('accountsRead', inventory),
    });
    const memory = new CollectorMemory({
      clock,
      log,
      path: join(config.dataDirectory, 'collectors.json'),
    });
    const { sinceBootMs, wallMs } = host;
    if (sinceBootMs !== undefined)
      host.steadyMs = openSteadyTime({ sinceBootMs, wallMs }, machineIds(host).bootId, memory);
    this.#runner = this.#createRunner(memory);
    this.collectorOutages = new CollectorOutages({ clock, memory, runner: this.#runner });
    this.#bus.on('collectorRan', (name) => this.collectorOutages.note(name));
    this.groups = openNodeGroups({ clock, log, dataDirectory: config.dataDirectory });
    this.patching = new Patching(deps, {
      runner: this.#runner,
      bootId: () => machineIds(host).bootId,
      monitoring: () => this.monitoring,
      cluster: () => this.cluster,
      onDrainChanged: () => this.#bus.emit('documentChanged', 'role'),
    });
    this.cluster = this.#createCluster();
    this.keyValues = new KeyValues(deps, this.cluster);
    this.#peers = new ZonePeers(this.cluster, this.#deps.uplink.nodeId);
    this.modules = this.#createModules();
    const { dataDirectory, gossip: choice } = config;
    this.#clusterUplink = new ClusterUplink({
      ...deps,
      dataDirectory,
      choice,
      cluster: this.cluster,
      modules: this.modules,
    });
    const hasServer = (): boolean => uplink.status().serverUrl !== null;
    this.#enrolled = new EnrolledMembers({ clock, log, dataDirectory, hasServer });
    this.#evaluators = this.#createEvaluators(fileGuard);
    this.#takeFunctions(packs);
    this.monitoring = this.#createMonitoring();
    this.#reporter = this.#createReporter();
    this.#evidence = this.#createEvidenceReporter();
    this.reactions = new Reactions(deps, {
      name: () => this.name,
      monitoring: this.monitoring,
      bus: this.#bus,
      groups: this.groups,
      cluster: this.cluster,
    });
    this.operations = this.#createOperations('own');
    this.#connections = new ConnectionSampler(host);
    this.#requests = this.#createRequests();
    this.#memberReporter = new MembershipReporter({
      clock,
      random,
      cluster: this.cluster,
      sink: uplink.sink,
      changed: (kind) => this.#bus.emit('documentChanged', kind),
    });
  }

  /** The active packs. */
  get packs(): Packs {
    return this.#packs;
  }

  start(): void {
    const { uplink, version, clock, log } = this.#deps;
    this.#connections.start();
    this.groups.setConfigured(this.#deps.config.groups);
    this.groups.setGiven(uplink.desired.groups);
    uplink.onDesired((state) => this.#apply(state));
    const { reboot, isNew } = this.#deps.rebootLog ?? {};
    if (reboot && isNew)
      uplink.sink.event({ kind: 'host-rebooted', atMs: clock.wallMs(), text: reboot.text });
    uplink.sink.event({
      kind: 'agent-started',
      atMs: clock.wallMs(),
      text: `agent ${version} started${this.#deps.crashLog?.startNote ?? ''}`,
    });
    this.watches.load(this.#packs.tree.packs);
    this.monitoring.load(this.#packs.tree.packs, this.#packs.tree.faults);
    this.#reporter.start();
    uplink.onResyncRequired(() => {
      this.#reporter.reportAll();
      this.#runner.reportAll();
    });
    uplink.onResumed((acceptedMs) => this.#reporter.repeatChecksSince(acceptedMs));
    uplink.onRequest((asked) => this.#requests.answer(asked));
    uplink.follow({
      enrolled: this.#enrolled,
      convergence: {
        outstanding: () => [...this.monitoring.outstanding(), ...this.patching.drain.outstanding()],
        onChange: (listener) => {
          const events = ['rulesRan', 'packsLoaded', 'documentChanged'] as const;
          for (const event of events) this.#bus.on(event, listener);
          return () => {
            for (const event of events) this.#bus.off(event, listener);
          };
        },
      },
    });
    this.patching.startDrains(this.#peers);
    this.monitoring.start();
    this.#runner.start();
    if (uplink.status().serverUrl !== null) this.cluster.expectServerSeeds();
    this.#clusterUplink.start();
    uplink.start();
    this.#memberReporter.start();
    void this.cluster.start();
    this.keyValues.start();
    this.reactions.start();
    this.patching.start();
    void this.modules.start();
    log.info('agent started', { version, node: uplink.nodeId, pid: this.#deps.process.pid });
  }

  /** @param why the reason recorded in the timeline, such as `SIGTERM` */
  async stop(why: string): Promise<void> {
    const { uplink, clock, log } = this.#deps;
    const modulesStopped = this.modules.stop();
    void this.#connections.stop();
    this.#runner.stop();
    this.monitoring.stop();
    this.#reporter.stop();
    this.#evidence.stop();
    this.#memberReporter.stop();
    this.#clusterUplink.stop();
    this.keyValues.stop();
    this.patching.stop();
    const reason = (await isHostShuttingDown(this.#deps.host)) ? HOST_SHUTDOWN : why;
    uplink.sink.event({
      kind: 'agent-stopped',
      atMs: clock.wallMs(),
      text: `agent stopped: ${reason}`,
    });
    const isRestart = reason !== HOST_SHUTDOWN;
    if (isRestart) this.monitoring.roles.keepForRestart();
    const announced = isRestart ? this.cluster.announceRestart() : undefined;
    await this.reactions.stop();
    await Promise.all([uplink.stop(), Promise.resolve(announced).then(() => this.cluster.stop())]);
    await modulesStopped;
    log.info('agent stopped', { why });
  }

  /** Switches to these packs. Unchanged components keep their state. */
  usePacks(packs: Packs): void {
    this.#packs = packs;
    this.#takeFunctions(packs);
    this.watches.load(packs.tree.packs);
    this.#runner.use(packs.collectors);
    this.reactions.usePacks(packs);
    this.monitoring.load(packs.tree.packs, packs.tree.faults);
    this.#reporter.packsChanged();
    this.#bus.emit('packsLoaded');
    this.#deps.log.info('packs loaded', {
      packs: packs.tree.packs.length,
      faults: packs.tree.faults.length,
    });
  }

  /** The display name set in the UI or the configuration, otherwise the host name. */
  get name(): string {
    const { config, host } = this.#deps;
    return this.#desired.displayName || config.name || host.hostname;
  }

  /** What keeps this agent from monitoring its host. */
  problems(): AgentProblem[] {
    return agentProblems({
      tree: this.#packs.tree,
      monitoring: this.monitoring,
      rejectedChecks: this.#deps.uplink.rejectedChecks(),
      zone: this.cluster.zone,
      raftProblem: this.modules.raftProblem,
      uptimeMs: this.#deps.clock.nowMs() - this.#startedNowMs,
    });
  }

  /** The result of `agent_get_crashes()`. */
  crashes(): { age_seconds: number; cause: string }[] {
    const { crashLog, clock } = this.#deps;
    return (crashLog?.recent() ?? []).map(({ atMs, cause }) => ({
      age_seconds: Math.round(Math.abs(clock.wallMs() - atMs) / 1_000),
      cause,
    }));
  }

  /** The result of `agent_get_reboots()`. */
  reboots(): ReportedReboot[] {
    const { rebootLog, host } = this.#deps;
    return reportedReboots(rebootLog, host.sinceBootMs?.() ?? 0);
  }

  info(): AgentInfo {
    return agentInfo(this.#deps, {
      name: this.name,
      groups: this.groups,
      startedMs: this.#startedMs,
      collectors: countStates(this.#runner.state()),
      alerts: this.reactions.alerts.status(),
      kv: this.keyValues.status(),
    });
  }

  /** @throws {AppError} CONFLICT for an agent without a server */
  changeKey(): void {
    this.#deps.uplink.changeKey();
  }

  /** Leaves the cluster and revokes this node, so that neither reports its end as a failure. */
  async retire(): Promise<void> {
    const { uplink } = this.#deps;
    // The server comes first, because peers may be the only route to it.
    if (uplink.status().state !== 'off') await uplink.retire();
    if (this.cluster.status.state === 'on') await this.cluster.leave();
  }

  #takeFunctions({ functions }: Packs): void {
    this.#evaluators.use(functions.map((each) => each.function));
  }

  #createRunner(memory: CollectorMemory): CollectorRunner {
    const { clock, random, host, uplink, config, packs, store, process } = this.#deps;
    const log = this.#deps.log.part('collectors');
    return new CollectorRunner({
      clock,
      random,
      host,
      log,
      sink: store?.follow(uplink.sink) ?? uplink.sink,
      collectors: packs.collectors,
      settings: config.collectors,
      groups: () => this.groups.names(),
      memory,
      agent: this.watches,
      cpuMs: process.cpuMs,
      onRun: (collector, status) => this.#bus.emit('collectorRan', collector, status),
    });
  }

  #createCluster(): Cluster {
    return createCluster(this.#deps, {
      name: () => this.name,
      groups: { all: () => [...this.patching.gossipGroups(), ...this.groups.all()] },
      bus: this.#bus,
      checks: () => this.monitoring.checks.states(),
      roles: () => this.monitoring.roles.descriptors(),
      services: () => this.monitoring.roles.services(),
      teller: () => this.reactions.alerts.teller,
      reachesServer: () => this.#clusterUplink.reachesServer,
    });
  }

  #createModules(): Modules {
    const { clock, random, log, config, variables } = this.#deps;
    const { cluster, keyValues } = this;
    const peers = this.#peers;
    peers.serve(HEALTH_TOPIC, (_from, body) => {
      const { roles, checks } = this.monitoring;
      const request = healthRequest.safeParse(body).data;
      return (
        request && describeHealth(roles.descriptors(), request.withChecks ? checks.reports() : [])
      );
    });
    return new Modules({
      clock,
      random,
      log,
      config,
      cluster,
      keyValues,
      peers,
      bus: this.#bus,
      packStore: this.#deps.packStore,
      patch: (task) => this.patching.perform(task),
      parametersOf: (pack) => this.watches.parametersOf(pack),
      serverKeys: () => readServerFile(config.dataDirectory)?.keys ?? [],
      searchPath: variables.PATH ?? '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
    });
  }

  #createEvaluators(fileGuard: FileGuard): AgentEvaluators {
    const { clock, random, variables, config } = this.#deps;
    const facts = createMachineFacts({
      cluster: clusterFacts(this, hostingDrivers(this.#runner)),
      environment: variables,
    });
    return createAgentEvaluators({
      clock,
      random,
      runner: this.#runner,
      facts,
      guardedFacts: facts.withGuard(fileGuard),
      configuration: () =>
        configurationFacts(
          config,
          { name: this.name, hostname: this.#deps.host.hostname, groups: this.groups.all() },
          this.cluster.zone,
        ),
    });
  }

  #createMonitoring(): Monitoring {
    const { clock, random, log, uplink, config, variables, ownerDirectory } = this.#deps;
    const runner = this.#runner;
    return new Monitoring({
      clock,
      host: this.#deps.host,
      random,
      log,
      ownerDirectory,
      privatePaths: agentPrivatePaths(this.#deps),
      groups: this.groups,
      sink: uplink.sink,
      evaluator: this.#evaluators.own,
      collectorState: (name) => runner.status(name)?.state,
      isStarved: () => this.collectorOutages.isStarved,
      dataDirectory: config.dataDirectory,
      searchPath: variables.PATH,
      privileged: config.plugins.privileged,
      fleet: new FleetRestrictions(this.#deps, this),
      server: uplink.reach,
      nodeId: uplink.nodeId,
      nodeName: () => this.name,
      gossipSockets: () => this.cluster.membership?.self.metadata.addresses ?? [],
      nodes: knownNodes(this.cluster, this.#peers, clock, this.#enrolled),
      drain: this.patching.drain,
      zone: {
        name: () => this.#peers.zone,
        hostName: () => this.name,
        versionOf: (id) => this.#peers.versionOf(id),
        peers: this.#peers,
        raft: () => this.modules.find('raft'),
      },
      bus: this.#bus,
    });
  }

  #createEvidenceReporter(): EvidenceReporter {
    const evidence = new EvidenceReporter({
      ...this.#deps,
      sink: this.#deps.uplink.sink,
      collectorsOf: (id) =>
        this.monitoring.checks.definitions().find((check) => check.id === id)?.collectors,
      processFacts: () => this.#evaluators.collectors.data('processes')?.facts,
      matchedLines: (id) => this.watches.matchedLines(id),
    });
    for (const name of ['checkChanged', 'itemsChanged'] as const) {
      this.#bus.on(name, (report, events) => void evidence.changed(report, events));
    }
    return evidence;
  }

  #createReporter(): Reporter {
    const { clock, log, uplink } = this.#deps;
    const packs = () => this.#packs.tree;
    const membership = () => this.cluster.membership;
    const { monitoring } = this;
    return createReporter({
      isDraining: () => this.patching.gossipGroups().length > 0,
      clock,
      log,
      sink: uplink.sink,
      bus: this.#bus,
      monitoring,
      packs,
      membership,
    });
  }

  #createOperations(access: 'own' | 'reserved'): Operations {
    return createOperations({
      runner: this.#runner,
      monitoring: this.monitoring,
      keyValues: this.keyValues,
      packs: () => this.#packs.tree,
      evaluator: this.#evaluators[access],
    });
  }

  #createRequests(): RequestDispatcher {
    const { clock, config, store, withDraft } = this.#deps;
    const answerers = createRequestHandlers({
      membership: () => this.cluster.membership,
      evaluators: this.#evaluators,
      names: () => [this.#deps.uplink.nodeId, this.name, this.#deps.host.hostname],
      packs: () => this.#packs.tree,
      store,
      withDraft,
      monitoring: this.monitoring,
      zone: () => this.keyValues.zone,
      operations: this.#createOperations('reserved'),
      host: this.#deps.host,
    });
    const log = this.#deps.log.part('requests');
    return new RequestDispatcher({
      clock,
      log,
      answers: config.answers,
      answerers: {
        ...answerers,
        exec: ({ call }) => this.modules.execute('server', call),
        modules: () => this.modules.describe(),
        'sample-connections': (query) => this.#connections.sample(query),
        'patch-status': ({ verify }) => this.patching.status(verify),
        'sync-generators': (request) => this.patching.syncGenerators(request),
        'sync-revocation': ({ nodeId }) =>
          syncRevocation(nodeId, {
            generators: this.monitoring.generators,
            isListed: (id) => this.#enrolled.has(id) || !!this.cluster.membership?.find(id),
          }),
        'leave-cluster': async () => {
          await this.modules.leaveZone();
          if (this.cluster.status.state === 'on') await this.cluster.leave();
          return true;
        },
      },
    });
  }

  #apply(state: DesiredState): void {
    this.#desired = state;
    this.groups.setGiven(state.groups);
    this.cluster.factsChanged();
    this.#runner.setIntervals(state.collectorIntervalsMs);
    this.#deps.log.info('desired state applied', { revision: state.revision });
  }
}

/** How many collectors are in each state. */
function countStates(
  collectors: readonly { readonly state: CollectorState }[],
): Record<CollectorState, number> {
  const counts = Object.fromEntries(COLLECTOR_STATES.map((state) => [state, 0]));
  for (const { state } of collectors) counts[state] = (counts[state] ?? 0) + 1;
  return counts as Record<CollectorState, number>;
}

import { join } from 'node:path';
import type { Host } from '@/agent/collectors/host';
import type { ReportSink, SectionSink } from '@/agent/collectors/report-sink';
import { Listeners } from '@/agent/collectors/sockets/listeners';
import { drainForUndo } from '@/agent/compliance/applying/restore/drain-for-undo';
import { undoRevision } from '@/agent/compliance/applying/restore/undo-revision';
import type { RunZone } from '@/agent/compliance/applying/zone-runs';
import type { Compliance } from '@/agent/compliance/compliance';
import type { KnownNodes } from '@/agent/compliance/generators/cluster-values';
import { type OpenCompliance, openCompliance } from '@/agent/compliance/open-compliance';
import type { FleetRestrictions } from '@/agent/compliance/safeguards/fleet/fleet-restrictions';
import type { InterruptionGuard } from '@/agent/compliance/safeguards/interruption';
import { BaselineStore } from '@/agent/monitoring/checks/baseline-store';
import { CheckRunner } from '@/agent/monitoring/checks/check-runner';
import { CheckStore } from '@/agent/monitoring/checks/check-store';
import { Detection } from '@/agent/monitoring/detection/detection';
import type { NodeGroups } from '@/agent/monitoring/detection/node-groups';
import type { Evaluator } from '@/agent/monitoring/expression/evaluator';
import { ReachableEndpoints } from '@/agent/monitoring/roles/reachable-endpoints';
import { RestartMemory } from '@/agent/monitoring/roles/restart-memory';
import { Roles } from '@/agent/monitoring/roles/roles';
import { type LoadFailureOf, loadFailures, NO_LOAD_FAILURE } from '@/agent/packs/load-failure';
import type { Pack, PackError } from '@/agent/packs/pack-tree';
import type { AgentEvents } from '@/agent/platform/agent-events';
import type { RolledBackRevision } from '@/agent/uplink/pushed-packs/rolled-back-revision';
import type { ServerReach } from '@/agent/uplink/server-reach';
import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import type { Random } from '@/common/base/random';
import type { RuleEvent } from '@/common/compliance/compliance';
import type { OutstandingStep } from '@/common/compliance/convergence';
import type { CollectorState } from '@/common/fleet/collector';

export interface MonitoringDeps {
  readonly clock: Clock;
  readonly host: Host;
  readonly random: Random;
  readonly log: Log;
  readonly evaluator: Evaluator;
  readonly groups: NodeGroups;
  readonly sink: Pick<ReportSink, 'samples'> & SectionSink;
  /** `undefined` for an unknown collector. */
  readonly collectorState: (name: string) => CollectorState | undefined;
  /** Whether the agent gets too little CPU time. */
  readonly isStarved: () => boolean;
  readonly dataDirectory: string;
  /** The directory of the enforcement allowlist. Default: `/etc/opsbro`. */
  readonly ownerDirectory?: string | undefined;
  /** OpsBro's own files, which rules neither copy nor remove. */
  readonly privatePaths?: readonly string[];
  /** `PATH` of the programs that checks run. */
  readonly searchPath: string | undefined;
  /** Programs that run outside the service's sandbox. */
  readonly privileged?: readonly string[] | undefined;
  readonly fleet: FleetRestrictions;
  /** Confirms changes. Absent without a server. */
  readonly server?: ServerReach | undefined;
  /** The nodes available to generators. */
  readonly nodes: KnownNodes;
  readonly drain?: InterruptionGuard;
  readonly zone?: RunZone;
  readonly bus: AgentEvents;
  readonly nodeId?: string;
  readonly nodeName?: () => string;
  readonly gossipSockets?: () => readonly string[];
}

/** Used if the agent has no `PATH`. */
const DEFAULT_PATH = '/usr/local/bin:/usr/bin:/bin:/usr/local/sbin:/usr/sbin:/sbin';

/**
 * Derives the node's groups, check states, role health and compliance status from collector data.
 */
export class Monitoring {
  readonly checks: CheckRunner;
  readonly detection: Detection;
  readonly roles: Roles;
  readonly compliance: Compliance;
  readonly generators: Compliance;
  /** Applies and pauses the changes of rules. */
  readonly enforcement: Omit<OpenCompliance, 'compliance' | 'generators'>;
  readonly #groups: NodeGroups;
  readonly #nodes: KnownNodes;
  readonly #bus: AgentEvents;
  readonly #clock: Clock;
  readonly #fleet: FleetRestrictions;
  #rulesFailureOf: LoadFailureOf = NO_LOAD_FAILURE;

  constructor(deps: MonitoringDeps) {
    const { clock, random, log, evaluator, groups, bus, fleet, searchPath = DEFAULT_PATH } = deps;
    const ofChecks = log.part('checks');
    this.#groups = groups;
    this.#nodes = deps.nodes;
    this.#bus = bus;
    this.#clock = clock;
    this.#fleet = fleet;
    this.checks = new CheckRunner({
      clock,
      random,
      log: ofChecks,
      evaluator,
      collectorState: deps.collectorState,
      isStarved: deps.isStarved,
      groups: () => groups.names(),
      nodeId: deps.nodeId,
      nodeName: deps.nodeName,
      sink: deps.sink,
      store: new CheckStore(join(deps.dataDirectory, 'checks.json'), ofChecks),
      baselines: new BaselineStore({
        clock,
        log: ofChecks,
        path: join(deps.dataDirectory, 'baselines.json'),
      }),
      searchPath,
      privileged: deps.privileged,
      onChange: (report, events) => {
        const ofItems = events.filter(({ item }) => item !== undefined);
        deps.sink.add('checkEvents', ...ofItems);
        if (ofItems.length > 0) bus.emit('itemsChanged', report, ofItems);
        bus.emit(
          'checkChanged',
          report,
          events.filter(({ item }) => item === undefined),
        );
        const isUnconfirmed = report.traits?.service !== undefined && report.soft !== null;
        if (events.length > 0 || isUnconfirmed) this.roles.look();
      },
      onEnd: (events) => deps.sink.add('checkEvents', ...events),
    });
    this.detection = new Detection({
      clock,
      random,
      log: log.part('detection'),
      evaluator,
      groups,
      collectorState: deps.collectorState,
      onChange: () => bus.emit('documentChanged', 'detector'),
    });
    const listeners = new Listeners(deps.host);
    const { host, gossipSockets = (): string[] => [] } = deps;
    this.roles = new Roles({
      clock,
      log: log.part('roles'),
      evaluator,
      groups: () => groups.names(),
      checks: () => this.checks.reports(),
      onChange: () => bus.emit('documentChanged', 'role'),
      discovery: {
        listeners,
        reachable: new ReachableEndpoints({ host, listeners, gossipSockets }),
        check: (id) => this.checks.applicableReport(id),
        memory: new RestartMemory(join(deps.dataDirectory, 'services.json'), clock, log),
      },
    });
    const ofRules = log.part('compliance');
    const onEvents = (events: readonly RuleEvent[]): void => {
      bus.emit('rulesRan', events);
      for (const { rules, rule, to, text } of events) {
        ofRules.info('rule status changed', { rules, rule, state: to, text });
      }
    };
    const { compliance, generators, ...enforcement } = openCompliance({
      clock,
      random,
      evaluator,
      fleet,
      searchPath,
      log: ofRules,
      dataDirectory: deps.dataDirectory,
      ownerDirectory: deps.ownerDirectory,
      privatePaths: deps.privatePaths,
      nodes: deps.nodes,
      drain: deps.drain,
      zone: deps.zone,
      server: deps.server,
      onEvents,
      onRun: (report, events, before) => {
        onEvents(events);
        const hasChanged = report.rules.some(({ changes }) => changes.length > 0);
        if (report.state !== before || hasChanged) bus.emit('complianceChanged', report, before);
      },
    });
    this.compliance = compliance;
    this.generators = generators;
    this.enforcement = enforcement;
    bus.on('collectorRan', (name, timing) => {
      for (const part of [this.detection, this.checks, compliance, generators])
        part.collectorRan(name, timing);
    });
    this.detection.onGroupChange((change) => {
      bus.emit('groupChanged', change);
      for (const part of [this.checks, compliance, generators]) part.groupsChanged();
      this.roles.look();
    });
  }

  /** Replaces all definitions with those of these packs. */
  load(packs: readonly Pack[], faults: readonly PackError[] = []): void {
    this.#rulesFailureOf =
      faults.length > 0 ? loadFailures({ packs, faults }, 'compliance') : NO_LOAD_FAILURE;
    this.detection.load(packs, loadFailures({ packs, faults }, 'detectors'));
    this.checks.load(packs, loadFailures({ packs, faults }, 'checks'));
    this.roles.load(packs);
    this.compliance.load(packs);
    this.generators.load(packs);
  }

  /** What has not converged. A changed detector may still make enforced rules apply. */
  outstanding(): readonly OutstandingStep[] {
    const mayApply = [...this.compliance.reports(), ...this.generators.reports()].some(
      ({ mode, rules }) =>
        mode === 'enforce' && rules.some(({ state }) => state === 'not-eligible'),
    );
    const detectors = (mayApply ? this.detection.pending() : []).map((id): OutstandingStep => {
      const pack = id.split('.', 1).join();
      return { pack, rules: id, rule: 'detector', code: 'pending', reason: 'has not run yet' };
    });
    return [...detectors, ...this.enforcement.outstanding()];
  }

  /** The names of the drifted items of `system.rules` whose rule file no longer loads. */
  unloadedRules(): readonly string[] {
    if (this.#rulesFailureOf === NO_LOAD_FAILURE) return [];
    return this.checks
      .itemsOfKind('rule')
      .filter(
        ({ name, state }) => state !== 'ok' && this.#rulesFailureOf(name.split(': ', 1).join()),
      )
      .map(({ name }) => name);
  }

  /** Stops a revision's changes, and drains the host if reverting them would interrupt a service. */
  prepareUndo(undone: RolledBackRevision): Promise<void> {
    const { enforcer, passes } = this.enforcement;
    passes.withdraw(undone.packs);
    return drainForUndo(undone, { ...passes.deps, enforcer });
  }

  /** Reverts the changes of a rolled-back revision and reports them as rule events. */
  async undoRevision(undone: RolledBackRevision): Promise<void> {
    const { enforcer, passes } = this.enforcement;
    const keepers = [this.compliance, this.generators];
    this.#bus.emit(
      'rulesRan',
      await passes.exclusively(() =>
        undoRevision(undone, {
          clock: this.#clock,
          enforcer,
          keepers,
          machine: passes.deps.machine,
          reloadChecks: passes.deps.reloadChecks,
        }),
      ),
    );
  }

  /** Read-only dependencies for previewing other packs. */
  planning() {
    return { ...this.enforcement, nodes: this.#nodes, groups: this.#groups.names() };
  }

  start(): void {
    this.checks.start();
    this.#fleet.start();
  }

  /** Persists the state. */
  stop(): void {
    this.detection.stop();
    this.roles.stop();
    void this.compliance.stop();
    void this.generators.stop();
    this.#fleet.stop();
    this.checks.stop();
    this.#groups.stop();
  }
}

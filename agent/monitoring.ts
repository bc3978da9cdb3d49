import { join } from 'node:path';
import type { Clock } from '@/common/clock';
import type { CheckHistoryEntry, CheckReport } from '@/common/domain/check-report';
import type { CollectorState } from '@/common/domain/collector';
import type { ComplianceReport, ComplianceState, RuleEvent } from '@/common/domain/compliance';
import type { GroupChange } from '@/common/domain/detection';
import type { Log } from '@/common/log';
import type { Random } from '@/common/random';
import { CheckRunner } from './checks/check-runner';
import { CheckStore } from './checks/check-store';
import type { MonitoringSink, ReportSink } from './collectors/report-sink';
import type { Compliance } from './compliance/compliance';
import type { FleetOrders } from './compliance/fleet/fleet-orders';
import { type OpenCompliance, openCompliance } from './compliance/open-compliance';
import { undoRevision } from './compliance/undo-revision';
import { Detection } from './detection/detection';
import type { NodeGroups } from './detection/node-groups';
import type { Evaluator } from './expression/evaluator';
import type { KnownNodes } from './generators/cluster-values';
import type { Pack } from './packs/pack-tree';
import type { UndoneRevision } from './packs/pushed/undone-revision';
import { Roles } from './roles/roles';

export interface MonitoringDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly evaluator: Evaluator;
  readonly groups: NodeGroups;
  readonly sink: Pick<ReportSink & MonitoringSink, 'samples' | 'checkEvents'>;
  /** `undefined` for a collector that is not there. */
  readonly collectorState: (name: string) => CollectorState | undefined;
  readonly dataDirectory: string;
  /** Where the machine's owner says what may be changed; `/etc/opsbro`. */
  readonly ownerDirectory?: string | undefined;
  /** `PATH` of the programs that checks run. */
  readonly searchPath: string | undefined;
  readonly fleet: FleetOrders;
  /** Whom generators write of. */
  readonly nodes: KnownNodes;
  readonly told: MonitoringListener;
}

/** Whoever tells others of it; nothing of it throws. */
export interface MonitoringListener {
  /** A check has run, was found silent, or is not for this machine. @param events without attempts */
  checkChanged(report: CheckReport, events: readonly CheckHistoryEntry[]): void;
  groupChanged(change: GroupChange): void;
  /** A file of rules stands otherwise than before, or something was mended. */
  complianceChanged(report: ComplianceReport, before: ComplianceState): void;
  /** One of these stands otherwise than before. */
  changed(kind: 'detector' | 'role'): void;
  /** A file of rules has run. @param events which of its rules stand otherwise */
  rulesRan(events: readonly RuleEvent[]): void;
}

/** Where programs are, for an agent that was started without a word about it. */
const DEFAULT_PATH = '/usr/local/bin:/usr/bin:/bin:/usr/local/sbin:/usr/sbin:/sbin';

/**
 * What is made of the data of collectors: groups of the node, states of its checks, health of its
 * roles, and whether the machine is as its rules want it.
 */
export class Monitoring {
  readonly checks: CheckRunner;
  readonly detection: Detection;
  readonly roles: Roles;
  readonly compliance: Compliance;
  readonly generators: Compliance;
  /** What changes the machine for its rules, and stops them. */
  readonly enforcement: Omit<OpenCompliance, 'compliance' | 'generators'>;
  readonly #groups: NodeGroups;
  readonly #nodes: KnownNodes;
  readonly #told: MonitoringListener;
  readonly #clock: Clock;
  readonly #fleet: FleetOrders;

  constructor(deps: MonitoringDeps) {
    const { clock, random, log, evaluator, groups, told, fleet, searchPath = DEFAULT_PATH } = deps;
    const ofChecks = log.part('checks');
    this.#groups = groups;
    this.#nodes = deps.nodes;
    this.#told = told;
    this.#clock = clock;
    this.#fleet = fleet;
    this.checks = new CheckRunner({
      clock,
      random,
      log: ofChecks,
      evaluator,
      groups: () => groups.names(),
      sink: deps.sink,
      store: new CheckStore(join(deps.dataDirectory, 'checks.json'), ofChecks),
      searchPath,
      onChange: (report, events) => {
        told.checkChanged(report, events);
        if (events.length > 0) this.roles.look();
      },
      onEnd: (events) => deps.sink.checkEvents(events),
    });
    this.detection = new Detection({
      clock,
      random,
      log: log.part('detection'),
      evaluator,
      groups,
      collectorState: deps.collectorState,
      onChange: () => told.changed('detector'),
    });
    this.roles = new Roles({
      clock,
      log: log.part('roles'),
      evaluator,
      groups: () => groups.names(),
      checks: () => this.checks.reports(),
      onChange: () => told.changed('role'),
    });
    const ofRules = log.part('compliance');
    const { compliance, generators, ...enforcement } = openCompliance({
      ...{ clock, random, evaluator, fleet, searchPath, log: ofRules },
      dataDirectory: deps.dataDirectory,
      ownerDirectory: deps.ownerDirectory,
      nodes: deps.nodes,
      onRun: (report, events, before) => {
        told.rulesRan(events);
        for (const { rules, rule, to, text } of events) {
          ofRules.info('a rule stands otherwise', { rules, rule, state: to, text });
        }
        const hasChanged = report.rules.some(({ changes }) => changes.length > 0);
        if (report.state !== before || hasChanged) told.complianceChanged(report, before);
      },
    });
    this.compliance = compliance;
    this.generators = generators;
    this.enforcement = enforcement;
    this.detection.onGroupChange((change) => {
      told.groupChanged(change);
      this.checks.groupsChanged();
      this.roles.look();
    });
  }

  /** What these packs define, and nothing else. */
  load(packs: readonly Pack[]): void {
    this.detection.load(packs);
    this.checks.load(packs);
    this.roles.load(packs);
    this.compliance.load(packs);
    this.generators.load(packs);
  }

  /** What rules changed that a server took back since; it is told as what happened to them. */
  async undoRevision(undone: UndoneRevision): Promise<void> {
    const { enforcer } = this.enforcement;
    const keepers = [this.compliance, this.generators];
    this.#told.rulesRan(await undoRevision(undone, { clock: this.#clock, enforcer, keepers }));
  }

  /** What tells what other packs would change: it looks, and changes nothing. */
  planning() {
    return { ...this.enforcement, nodes: this.#nodes, groups: this.#groups.names() };
  }

  start(): void {
    this.checks.start();
    this.#fleet.start();
  }

  /** Writes down what shall outlive the agent. */
  stop(): void {
    this.detection.stop();
    this.roles.stop();
    void this.compliance.stop();
    void this.generators.stop();
    this.#fleet.stop();
    this.checks.stop();
    this.#groups.stop();
  }

  /** A collector has fresh data, or none any more. */
  collectorRan(name: string): void {
    this.detection.collectorRan(name);
    this.checks.collectorRan(name);
    this.compliance.collectorRan(name);
    this.generators.collectorRan(name);
  }
}

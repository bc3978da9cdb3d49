import type { Membership } from '@/agent/cluster/gossip/membership';
import type { SectionSink } from '@/agent/collectors/report-sink';
import { dashboardDescriptorOf } from '@/agent/packs/dashboard-descriptor';
import type { PackTree } from '@/agent/packs/pack-tree';
import type { AgentEvents } from '@/agent/platform/agent-events';
import type { Monitoring } from '@/agent/runtime/monitoring';
import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import { reportedGeneratorId } from '@/common/compliance/generator-id';
import type { AccountInventory } from '@/common/fleet/host-account';
import { checkDescriptorOf } from './check-descriptor';
import { membershipDocument, roundTripsDocument } from './membership-documents';
import { ROUND_TRIPS_MS } from './membership-reporter';
import { packDescriptorOf, packErrorsOf } from './pack-descriptor';
import { Reporter } from './reporter';
import { rulesDescriptorOf } from './rules-descriptor';

export interface CreateReporterDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly sink: SectionSink;
  readonly bus: AgentEvents;
  readonly monitoring: Monitoring;
  readonly packs: () => PackTree;
  /** `undefined` while this agent does not gossip. */
  readonly membership?: (() => Membership | undefined) | undefined;
  readonly isDraining?: () => boolean;
}

/** Creates the reporter for all agent components. */
export function createReporter(deps: CreateReporterDeps): Reporter {
  const { clock, log, sink, packs, membership = () => undefined } = deps;
  const { checks, compliance, detection, generators, roles } = deps.monitoring;
  let inventory: AccountInventory | undefined;
  deps.bus.on('accountsRead', (read) => {
    if (read === inventory) return;
    inventory = read;
    for (const kind of ['account', 'account-summary'] as const)
      deps.bus.emit('documentChanged', kind);
  });
  return new Reporter({
    clock,
    log: log.part('reporting'),
    sink,
    bus: deps.bus,
    checks: {
      reports: () => checks.reports(),
      report: (id) => checks.report(id),
      explain: (id) => checks.explain(id),
    },
    sources: {
      check: () => checks.definitions().map(checkDescriptorOf),
      dashboard: () => dashboardsOf(packs()),
      pack: () => packs().packs.map(packDescriptorOf),
      'pack-faults': () => packErrorsOf(packs()),
      detector: () => detection.descriptors(),
      role: () =>
        roles
          .services()
          .map((role) => ({ ...role, ...(deps.isDraining?.() && { isDraining: true }) })),
      rules: () => [
        ...rulesOf(compliance),
        ...rulesOf(generators).map((descriptor) => ({
          ...descriptor,
          id: reportedGeneratorId(descriptor.id),
        })),
      ],
      account: () => inventory?.accounts ?? [],
      'account-summary': () => ({
        count: inventory?.accounts.length ?? null,
        gaps: [...(inventory?.gaps ?? [])],
        causes: [...(inventory?.causes ?? [])],
      }),
      groups: () => ({ memberships: [...detection.memberships()] }),
      membership: () => membershipDocument(membership()),
      'round-trips': () => roundTripsDocument(membership(), clock.wallMs() - ROUND_TRIPS_MS),
    },
  });
}

function rulesOf(compliance: Monitoring['compliance']) {
  const definitions = new Map(compliance.definitions().map((each) => [each.id, each]));
  return compliance.reports().flatMap((report) => {
    const compiled = definitions.get(report.id);
    return compiled === undefined
      ? []
      : [rulesDescriptorOf(report, compiled, (rule) => compliance.modeOf(report.id, rule))];
  });
}

/** The active dashboards. The loader has already dropped invalid ones. */
function dashboardsOf({ packs }: PackTree) {
  const files = packs.flatMap((pack) => pack.files.dashboards);
  return files.filter(({ enabled }) => enabled).map(dashboardDescriptorOf);
}

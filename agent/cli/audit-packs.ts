import { hostingDrivers } from '@/agent/collectors/hosting-drivers';
import { NO_LOG, NOWHERE } from '@/agent/collectors/no-log';
import { CollectorRunner } from '@/agent/collectors/runner';
import { createSystemHost } from '@/agent/collectors/system-host';
import { compileRules } from '@/agent/compliance/definitions/compiled-rules';
import { openCompliance } from '@/agent/compliance/open-compliance';
import { compileDetector } from '@/agent/monitoring/detection/compiled-detector';
import { Detection } from '@/agent/monitoring/detection/detection';
import { openNodeGroups } from '@/agent/monitoring/detection/open-node-groups';
import { createAgentEvaluators } from '@/agent/monitoring/expression/agent-evaluators';
import { clusterFacts } from '@/agent/monitoring/expression/cluster-facts';
import { createMachineFacts } from '@/agent/monitoring/expression/machine-facts';
import { loadCollectors } from '@/agent/packs/collector-loader';
import type { Pack, PackTree } from '@/agent/packs/pack-tree';
import { environmentVariables } from '@/agent/platform/env';
import { processMeter } from '@/agent/platform/process-meter';
import { AppError } from '@/common/base/errors';
import type { ComplianceReport } from '@/common/compliance/compliance';
import type { ExpressionFunction } from '@/common/expression/define-function';
import { systemClock } from '@/common/node/system-clock';
import { systemRandom } from '@/common/node/system-random';

export interface AuditPacks {
  readonly tree: PackTree;
  /** Functions that packs add to expressions. */
  readonly added: readonly ExpressionFunction[];
  /** Whether a file's rules were requested. */
  readonly own: (path: string) => boolean;
  /** A directory for agent state. */
  readonly work: string;
  /** Groups assigned to this host in its agent configuration. */
  readonly configuredGroups: readonly string[];
}

/** Used if the process has no `PATH`. */
const DEFAULT_PATH = '/usr/sbin:/usr/bin:/sbin:/bin';

/** Runs the rules and their data sources once, in a short-lived process. */
export async function auditPacks(audit: AuditPacks): Promise<readonly ComplianceReport[]> {
  const { tree, added, own, work } = audit;
  const common = { clock: systemClock, random: systemRandom(), log: NO_LOG };
  const runner = new CollectorRunner({
    ...common,
    host: createSystemHost(systemClock),
    sink: NOWHERE,
    collectors: await loadCollectors(tree),
    settings: {},
    cpuMs: processMeter().cpuMs,
  });
  const groups = openNodeGroups({ ...common, dataDirectory: work });
  groups.setConfigured(audit.configuredGroups);
  const variables = environmentVariables();
  const cluster = clusterFacts({ groups, cluster: undefined }, hostingDrivers(runner));
  const evaluators = createAgentEvaluators({
    ...common,
    runner,
    facts: createMachineFacts({ cluster, environment: variables }),
    configuration: () => ({}),
  });
  evaluators.use(added);
  const evaluator = evaluators.own;
  const rules = tree.packs.map((pack) => ownRules(pack, own));
  const detectors = tree.packs.flatMap(({ files }) => files.detectors.filter(isOn));
  const readers = [
    ...rules.flatMap(({ files }) =>
      files.compliance.map((file) => compileRules(file, evaluator.language)),
    ),
    ...detectors.map((file) => compileDetector(file, evaluator.language)),
  ];
  const wanted = new Set(readers.flatMap(({ collectors }) => [...collectors]));
  await Promise.all([...wanted].map((name) => runIfThere(runner, name)));

  const collectorState = (name: string) =>
    runner.has(name) ? runner.report(name).state : undefined;
  const onChange = () => undefined;
  const detection = new Detection({ ...common, evaluator, groups, collectorState, onChange });
  detection.load(tree.packs);
  await detection.run();
  const { compliance } = openCompliance({
    ...common,
    evaluator,
    dataDirectory: work,
    auditOnly: true,
    searchPath: variables.PATH ?? DEFAULT_PATH,
    onRun: onChange,
  });
  compliance.load(rules);
  try {
    const reports: ComplianceReport[] = [];
    for (const { id } of compliance.reports()) reports.push(await compliance.run(id));
    return reports;
  } finally {
    await compliance.stop();
    detection.stop();
    groups.stop();
    runner.stop();
  }
}

function ownRules({ name, parameters, templates, files }: Pack, own: (path: string) => boolean) {
  const compliance = files.compliance.filter((file) => isOn(file) && own(file.path));
  return { name, parameters, templates, files: { compliance, generators: [] } };
}

function isOn({ enabled }: { readonly enabled: boolean }): boolean {
  return enabled;
}

/** A failed collector has no data, which its readers report. */
async function runIfThere(runner: CollectorRunner, name: string): Promise<void> {
  if (!runner.has(name)) return;
  try {
    await runner.runNow(name);
  } catch (error) {
    if (!AppError.is(error)) throw error;
  }
}

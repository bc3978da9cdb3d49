import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { NO_LOG, NOWHERE } from '@/agent/collectors/no-log';
import { openCompliance } from '@/agent/compliance/open-compliance';
import { CheckRunner } from '@/agent/monitoring/checks/check-runner';
import { CheckStore } from '@/agent/monitoring/checks/check-store';
import { Detection } from '@/agent/monitoring/detection/detection';
import { openNodeGroups } from '@/agent/monitoring/detection/open-node-groups';
import { standaloneClusterFacts } from '@/agent/monitoring/expression/cluster-facts';
import { createEvaluator } from '@/agent/monitoring/expression/evaluator';
import { Roles } from '@/agent/monitoring/roles/roles';
import { namesProgram } from '@/agent/packs/local-definition';
import type { Pack } from '@/agent/packs/pack-tree';
import type { Clock } from '@/common/base/clock';
import { seededRandom } from '@/common/base/random';
import type { ExpressionFunction } from '@/common/expression/define-function';
import { SteppedClock } from '@/common/node/stepped-clock';
import type { PackRecording, ReplayedMoment } from '@/common/packs/pack-recording';
import { COLLECT_MS, RecordedCollectors } from './recorded-collectors';
import { recordedMachine } from './recorded-machine';
import { ReplayAlerts } from './replay-alerts';

export interface ReplayDeps {
  /** With the recording's parameter values. */
  readonly pack: Pack;
  /** Functions that packs add to expressions. */
  readonly added: readonly ExpressionFunction[];
  /** An empty directory for agent state and the recorded host files. */
  readonly work: string;
}

type Replayed = Required<ReplayedMoment>;

/**
 * Runs detectors, checks, roles, rules and alerting on recorded data with a simulated clock. It
 * does not read this host.
 * @returns the status after each step
 */
export async function replayPack(
  { moments, ...recording }: PackRecording,
  { pack, added, work }: ReplayDeps,
): Promise<readonly Replayed[]> {
  const clock = new SteppedClock(Date.parse(recording.begins));
  const parts = openParts(recording, { pack, added, work }, clock);
  const { collectors, groups, detection, checks, roles, compliance } = parts;
  const alerts = new ReplayAlerts(recording.node);
  const found: Replayed[] = [];
  try {
    for (const { lasts, collected } of moments) {
      collectors.record(collected);
      for (let leftMs = lasts; leftMs > 0; leftMs -= COLLECT_MS) {
        for (const name of collectors.run()) {
          detection.collectorRan(name);
          checks.collectorRan(name);
        }
        await clock.advance(Math.min(leftMs, COLLECT_MS));
        alerts.look(checks.reports(), groups.all(), clock.wallMs());
      }
      for (const { id } of compliance.reports()) await compliance.run(id);
      found.push({
        groups: detection
          .descriptors()
          .flatMap(({ gives }) => gives)
          .sort(),
        checks: namesOf(checks.reports(), (each) => (each.applies ? each.state : 'elsewhere')),
        roles: Object.fromEntries(
          roles.descriptors().map(({ id, health }) => [id.slice(pack.name.length + 1), health]),
        ),
        rules: namesOf(
          compliance.reports().flatMap((report) => report.rules),
          ({ state }) => state,
        ),
        alerts: [...alerts.take()],
      });
    }
    return found;
  } finally {
    await compliance.stop();
    for (const part of [detection, checks, roles, groups]) part.stop();
  }
}

function openParts(
  recording: Omit<PackRecording, 'moments'>,
  { pack, added, work }: ReplayDeps,
  clock: Clock,
) {
  const common = { clock, random: seededRandom(1), log: NO_LOG };
  const groups = openNodeGroups({ ...common, dataDirectory: work });
  groups.setGiven(recording.groups);
  const collectors = new RecordedCollectors(clock);
  const evaluator = createEvaluator({
    ...common,
    collectors,
    host: recordedMachine(
      recording,
      standaloneClusterFacts(groups, () => false),
    ),
    configuration: () => ({}),
  });
  evaluator.use(added);
  const onChange = () => undefined;
  const checks = new CheckRunner({
    ...common,
    evaluator,
    sink: NOWHERE,
    groups: () => groups.names(),
    store: new CheckStore(join(work, 'checks.json'), NO_LOG),
    // Plugin output is not recorded, and this host's programs cannot reproduce it.
    searchPath: '',
    onChange: () => roles.look(),
  });
  const roles = new Roles({
    ...common,
    evaluator,
    onChange,
    groups: () => groups.names(),
    checks: () => checks.reports(),
  });
  const collectorState = (name: string) => collectors.report(name).state;
  const detection = new Detection({ ...common, evaluator, groups, collectorState, onChange });
  detection.onGroupChange(() => {
    checks.groupsChanged();
    roles.look();
  });
  const { compliance } = openCompliance({
    ...common,
    evaluator,
    dataDirectory: work,
    auditOnly: true,
    searchPath: '',
    // It has no allowlist, so no probe runs on the machine that replays the recording.
    ownerDirectory: join(work, 'owner'),
    // Rules read files, which takes real time, so they run only on demand.
    clock: { ...timeOf(clock), after: () => () => undefined },
    root: layFiles(recording.files, join(work, 'machine')),
    onRun: onChange,
  });
  detection.load([pack]);
  checks.load([withoutPrograms(pack)]);
  roles.load([pack]);
  compliance.load([pack]);
  return { collectors, groups, detection, checks, roles, compliance };
}

function timeOf(clock: Clock): Pick<Clock, 'nowMs' | 'wallMs'> {
  return { nowMs: () => clock.nowMs(), wallMs: () => clock.wallMs() };
}

/** Checks that run a program are not replayed, because their results are not collector data. */
function withoutPrograms(pack: Pack): Pack {
  const checks = pack.files.checks.filter(({ document }) => !namesProgram(document));
  return { ...pack, files: { ...pack.files, checks } };
}

function layFiles(files: PackRecording['files'], root: string): string {
  mkdirSync(root, { recursive: true });
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return root;
}

function namesOf<Item extends { readonly name: string }, State extends string>(
  items: readonly Item[],
  stateOf: (item: Item) => State,
): Record<string, State> {
  return Object.fromEntries(items.map((item) => [item.name, stateOf(item)]));
}

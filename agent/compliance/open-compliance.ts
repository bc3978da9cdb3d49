import { join } from 'node:path';
import type { Evaluator } from '@/agent/monitoring/expression/evaluator';
import { findAgentService } from '@/agent/platform/agent-service';
import { type PluginCall, runPlugin } from '@/agent/platform/plugin-process';
import { createFileGuard } from '@/agent/platform/private-files';
import { runPrivileged } from '@/agent/platform/privileged-program';
import type { ServerReach } from '@/agent/uplink/server-reach';
import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import type { Log } from '@/common/base/log';
import type { AppliedChange, RuleEvent } from '@/common/compliance/compliance';
import { reportedGeneratorId } from '@/common/compliance/generator-id';
import { isWindows } from '@/common/node/is-windows';
import { appliedChange, presentContent } from './applying/applied-change';
import { detachedPrograms } from './applying/detached-program';
import { Enforcer } from './applying/enforcer';
import { FollowUps } from './applying/follow-ups';
import type { LockoutGuard } from './applying/lockout/lockout-guard';
import { LockoutStore } from './applying/lockout/lockout-store';
import { OUTPUT_BYTES_MAX } from './applying/lockout/network-state';
import { openLockoutGuard } from './applying/lockout/open-lockout-guard';
import { type HostNetwork, hostNetwork, NO_NETWORK } from './applying/lockout/restore-network';
import { PassQueue } from './applying/pass-queue';
import { PendingCommands } from './applying/pending-commands';
import { ChangeJournal } from './applying/restore/change-journal';
import { StoredSteps } from './applying/stored-steps';
import { type RunZone, ZoneRuns } from './applying/zone-runs';
import { Compliance, type ComplianceDeps, type RuleSource } from './compliance';
import { compileRules } from './definitions/compiled-rules';
import { DormantRules } from './definitions/dormant-rules';
import { FileWriter } from './files/file-writer';
import type { KnownNodes } from './generators/cluster-values';
import { compileGenerator } from './generators/compile-generator';
import { CommandProbes } from './inspection/command-probes';
import { createMachineView, type MachineView } from './inspection/machine-view';
import { type RuleKind, reportedId } from './planning/file-order';
import type { KindState, PassDeps } from './planning/pass-deps';
import { RuleStateStore } from './rule-state-store';
import { OWNER_DIRECTORY, readAllowlist } from './safeguards/allowlist';
import { type BudgetLimits, ChangeBudget } from './safeguards/change-budget';
import { confinementRefusal } from './safeguards/confinement-refusal';
import type { FleetRestrictions } from './safeguards/fleet/fleet-restrictions';
import { PauseSwitch } from './safeguards/pause-switch';
import { RemediationLoops, type RemediationLoopsDeps } from './safeguards/remediation-loops';
import { RemediationSlot } from './safeguards/remediation-slot';

export interface ComplianceOptions
  extends Pick<ComplianceDeps, 'clock' | 'random' | 'log' | 'onRun' | 'auditOnly'> {
  readonly evaluator: Pick<Evaluator, 'language' | 'surroundings'>;
  /** The nodes available to generators. Default: none. */
  readonly nodes?: KnownNodes;
  readonly drain?: PassDeps['drain'];
  /** For `once_per_zone`. Default: none, so such rules wait. */
  readonly zone?: RunZone | undefined;
  /** The server's restrictions on changes. Default: none. */
  readonly fleet?: Pick<FleetRestrictions, 'ready' | 'pause' | 'waiver' | 'onChange'> | undefined;
  /** Confirms changes. Default: none, as for a standalone agent. */
  readonly server?: ServerReach | undefined;
  /** Default: the kernel's, unless `root` is set. */
  readonly network?: HostNetwork | undefined;
  /** Receives the events that belong to no run of a rule file. */
  readonly onEvents?: (events: readonly RuleEvent[]) => void;
  readonly dataDirectory: string;
  /** Change rate limits; see `ChangeBudget` and `RemediationLoops`. */
  readonly limits?: BudgetLimits & Pick<RemediationLoopsDeps, 'remediationsMax'>;
  /** `PATH` of the programs that rules run. */
  readonly searchPath: string;
  /** The directory of the enforcement allowlist. Default: `/etc/opsbro`. */
  readonly ownerDirectory?: string | undefined;
  /** OpsBro's own files, besides the data directory and that of the allowlist. */
  readonly privatePaths?: readonly string[] | undefined;
  /** The file system root; a temporary directory in tests. */
  readonly root?: string;
}

export interface OpenCompliance {
  readonly compliance: Compliance;
  /** Files rendered from templates, with one rule per file. */
  readonly generators: Compliance;
  readonly enforcer: Enforcer;
  readonly machine: MachineView;
  readonly turn: RemediationSlot;
  readonly pause: PauseSwitch;
  readonly waivers: Readonly<Record<RuleKind, KindState['waiverOf']>>;
  readonly passes: PassQueue;
  readonly outstanding: PassQueue['outstanding'];
  /** @throws {AppError} NOT_FOUND */
  readonly appliedChange: (id: string) => Promise<AppliedChange>;
}

/** The timeout for an attributes-only `cp`. */
const COPY_MS = 10_000;
/** The timeout for reading or restoring one part of the network. */
const NETWORK_MS = 10_000;

/** Compliance on the machine that this process runs on. */
export function openCompliance(options: ComplianceOptions): OpenCompliance {
  const { clock, log, dataDirectory, searchPath, root = '/' } = options;
  const { fleet, ownerDirectory = OWNER_DIRECTORY } = options;
  const directory = join(dataDirectory, 'compliance');
  const run = programRunner(clock, searchPath);
  const privatePaths = [dataDirectory, ownerDirectory, ...(options.privatePaths ?? [])];
  const machine = createMachineView({
    root,
    run,
    clock,
    scratchDirectory: dataDirectory,
    privatePaths,
    fileGuard: createFileGuard({
      privatePaths,
      publicPaths: [],
      secretFiles: () => [...states.secretFiles()].map((path) => join(root, path)),
      secrets: () => passes.secretValues(),
    }),
    undeployed: options.auditOnly ? 'check' : undefined,
    runPrivileged: programRunner(clock, searchPath, runPrivileged),
  });
  const pause = new PauseSwitch({
    path: join(directory, 'paused'),
    forcePath: join(ownerDirectory, 'force-audit'),
    fleet: () => fleet?.pause(),
  });
  const states = new StoredSteps({ log, directory });
  const store = new LockoutStore({ log, directory });
  const journal = new ChangeJournal(join(directory, 'changes'), {
    ...{ clock, log },
    open: {
      openIds: () => new Set([...states.openIds(), ...store.ids()]),
      release: (id) => states.release(id),
    },
  });
  const budget = new ChangeBudget({ log, directory, limits: options.limits });
  const lockout = openLockoutGuard({
    ...{ clock, log, store, pause, states, server: options.server },
    network: options.network ?? systemNetwork(options, directory),
    parts: () => ({ passes, enforcer }),
    onConfirmed: () => options.onEvents?.([]),
  });
  const parts = { directory, machine, pause, run, journal, budget, lockout };
  const enforcer = createEnforcer(options, parts);
  const recovered = recover(enforcer, log);
  const { evaluator, nodes = { members: () => [], nodeId: '' } } = options;
  const turn = new RemediationSlot({ clock, nodes });
  const kinds = {
    compliance: openKind('compliance', directory, options),
    generators: openKind('generators', directory, options),
  };
  const passes: PassQueue = new PassQueue({
    ...options,
    ...{ root, machine, enforcer, budget, pause, turn, kinds, states, lockout },
    probes: new CommandProbes({
      run,
      readAllowlist: () => readAllowlist(ownerDirectory),
      service: findAgentService(),
    }),
    zoneRuns: new ZoneRuns({ clock, log, directory, zone: options.zone }),
    ready: recovered.then(() => fleet?.ready),
    onWithdrawn(kind, event) {
      kinds[kind].memory.addEvent(event);
      options.onEvents?.([{ ...event, rules: reportedId(kind, event.rules) }]);
    },
  });
  const keeping = (source: RuleSource, onRun = options.onRun) => {
    const own = { ...kinds[source.kind], onRun, source, passes, turn, root };
    const stateWriter = new Compliance({ ...options, ...own });
    fleet?.onChange(() => stateWriter.retry());
    return stateWriter;
  };
  const generators = keeping(
    {
      kind: 'generators',
      compile: (file, pack) => compileGenerator(file, pack, evaluator.language, nodes),
    },
    (report, events, before) => {
      const reported = events.map((event) => ({
        ...event,
        rules: reportedGeneratorId(event.rules),
      }));
      options.onRun(report, reported, before);
    },
  );
  return {
    compliance: keeping({
      kind: 'compliance',
      compile: (file) => compileRules(file, evaluator.language),
    }),
    generators,
    enforcer,
    machine,
    turn,
    pause,
    waivers: { compliance: kinds.compliance.waiverOf, generators: kinds.generators.waiverOf },
    passes,
    outstanding: () => passes.outstanding(),
    async appliedChange(id) {
      const entry = journal.find(id);
      const applied = await appliedChange(entry, machine.files, passes.deps.states);
      const isGenerated = generators
        .definitions()
        .some((each) => entry.rule.startsWith(`${each.id}: `));
      const content =
        isGenerated && !applied.isPrivate && (await presentContent(entry, machine.files));
      return typeof content === 'string' ? { ...applied, content } : applied;
    },
  };
}

function openKind(
  kind: RuleKind,
  directory: string,
  { clock, log, dataDirectory, fleet }: ComplianceOptions,
): KindState & Pick<ComplianceDeps, 'memory' | 'dormant'> {
  const memory = new RuleStateStore({ clock, log, path: join(dataDirectory, `${kind}.json`) });
  const dormant = new DormantRules({ log, dataDirectory, kind, memory });
  return {
    memory,
    dormant,
    owed: new PendingCommands({ log, path: join(directory, `owed-${kind}.json`) }),
    followUps: new FollowUps({ log, path: join(directory, `follow-ups-${kind}.json`) }),
    waiverOf: (rules, rule) =>
      fleet?.waiver(reportedId(kind, rules), rule) ?? dormant.reason(rules, rule),
  };
}

interface EnforcerParts extends Pick<OpenCompliance, 'machine' | 'pause'> {
  readonly directory: string;
  readonly budget: ChangeBudget;
  readonly journal: ChangeJournal;
  readonly lockout: LockoutGuard;
  readonly run: ReturnType<typeof programRunner>;
}

function createEnforcer(
  options: ComplianceOptions,
  { directory, machine, pause, run, journal, budget, lockout }: EnforcerParts,
): Enforcer {
  const { clock, log, root = '/', ownerDirectory = OWNER_DIRECTORY } = options;
  const service = findAgentService();
  return new Enforcer({
    clock,
    log,
    files: machine.files,
    service: (name) => machine.service(name),
    windows: machine.windows,
    labels: machine.labels,
    writer: new FileWriter({
      root,
      run: (words) => run(words, COPY_MS),
      refusal: () => pause.reason(),
    }),
    run: detachedPrograms({ run, directory, isService: service === 'free' }),
    pause,
    readAllowlist: () => readAllowlist(ownerDirectory),
    confinement: (change) =>
      service === 'confined' ? confinementRefusal(change, root) : undefined,
    budget,
    loops: new RemediationLoops({
      log,
      directory,
      remediationsMax: options.limits?.remediationsMax,
    }),
    journal,
    lockout,
  });
}

function systemNetwork(
  { clock, searchPath, root = '/' }: ComplianceOptions,
  directory: string,
): HostNetwork {
  if (isWindows || root !== '/') return NO_NETWORK;
  const run = programRunner(clock, searchPath, (call) =>
    runPrivileged({ ...call, outputBytesMax: OUTPUT_BYTES_MAX }, clock),
  );
  return hostNetwork((words) => run(words, NETWORK_MS), directory);
}

async function recover(enforcer: Enforcer, log: Log): Promise<void> {
  try {
    await enforcer.recover();
  } catch (error) {
    log.error('failed to recover interrupted changes', { reason: messageOf(error) });
  }
}

function programRunner(clock: Clock, searchPath: string, run = runPlugin) {
  // Never aborted, because interrupting a package manager causes damage.
  const { signal } = new AbortController();
  return (words: readonly string[], timeoutMs: number, more?: Pick<PluginCall, 'environment'>) =>
    run({ words, timeoutMs, searchPath, signal, environment: more?.environment }, clock);
}

import { join } from 'node:path';
import type { Clock } from '@/common/clock';
import type { MadeChange } from '@/common/domain/compliance';
import { messageOf } from '@/common/errors';
import type { Log } from '@/common/log';
import { runPlugin } from '../checks/plugin-process';
import type { Evaluator } from '../expression/evaluator';
import type { KnownNodes } from '../generators/cluster-values';
import { compileGenerator } from '../generators/compile-generator';
import { toldGenerator } from '../generators/generator-id';
import { CEILING_FILE, OWNER_DIRECTORY, readCeiling } from './ceiling';
import { type BudgetLimits, ChangeBudget } from './change-budget';
import { ChangeJournal } from './change-journal';
import { compileRules } from './compiled-rules';
import { Compliance, type ComplianceDeps, type RuleSource } from './compliance';
import { Enforcer } from './enforcer';
import { FileWriter } from './files/file-writer';
import type { FleetOrders } from './fleet/fleet-orders';
import { FleetTurn } from './fleet-turn';
import { FollowUps } from './follow-ups';
import { lastingPrograms } from './lasting-program';
import type { WaiverOf } from './loaded-rules';
import { createMachineView, type MachineView } from './machine-view';
import { madeChange } from './made-change';
import { OwedCommands } from './owed-commands';
import { confinementRefusal, findOwnService } from './own-service';
import { PauseSwitch } from './pause-switch';
import { RuleFights, type RuleFightsDeps } from './rule-fights';
import { RuleMemory } from './rule-memory';

export interface ComplianceOptions
  extends Pick<ComplianceDeps, 'clock' | 'random' | 'log' | 'onRun' | 'auditOnly'> {
  readonly evaluator: Pick<Evaluator, 'language' | 'surroundings'>;
  /** Whom generators write of; nobody where it is left out. */
  readonly nodes?: KnownNodes;
  /** What a server says not to change; nothing where it is left out. */
  readonly fleet?: Pick<FleetOrders, 'ready' | 'pause' | 'waiver' | 'onChange'> | undefined;
  readonly dataDirectory: string;
  /** How much may be changed at a time, and how often; see `ChangeBudget` and `RuleFights`. */
  readonly limits?: BudgetLimits & Pick<RuleFightsDeps, 'mendsMax'>;
  /** `PATH` of the programs that rules run. */
  readonly searchPath: string;
  /** Where the machine's owner says what may be changed; `/etc/opsbro`. */
  readonly ownerDirectory?: string | undefined;
  /** Where the file system of the machine begins; a directory of its own in tests. */
  readonly root?: string;
}

export interface OpenCompliance {
  readonly compliance: Compliance;
  /** Files that are written from templates: rules too, each of them for one file. */
  readonly generators: Compliance;
  readonly enforcer: Enforcer;
  readonly machine: MachineView;
  readonly turn: FleetTurn;
  readonly pause: PauseSwitch;
  readonly waivers: Readonly<Record<RuleSource['kind'], WaiverOf>>;
  /** @throws {AppError} NOT_FOUND */
  readonly madeChange: (id: string) => Promise<MadeChange>;
}

/** `cp` of attributes, without any content. */
const COPY_MS = 10_000;

/** Compliance on the machine that this process runs on. */
export function openCompliance(options: ComplianceOptions): OpenCompliance {
  const { clock, log, dataDirectory, searchPath, root = '/' } = options;
  const { fleet, ownerDirectory = OWNER_DIRECTORY } = options;
  const directory = join(dataDirectory, 'compliance');
  const run = programRunner(clock, searchPath);
  const machine = createMachineView({ root, run });
  const pause = new PauseSwitch({
    path: join(directory, 'paused'),
    forcePath: join(ownerDirectory, 'force-audit'),
    fleet: () => fleet?.pause(),
  });
  const journal = new ChangeJournal(join(directory, 'changes'), { clock, log });
  const enforcer = createEnforcer(options, { directory, machine, pause, run, journal });
  const recovered = recover(enforcer, log);
  const { evaluator, nodes = { members: () => [], nodeId: '' } } = options;
  const turn = new FleetTurn({ clock, nodes });
  const waivers: OpenCompliance['waivers'] = {
    compliance: (rules, rule) => fleet?.waiver(rules, rule),
    generators: (rules, rule) => fleet?.waiver(toldGenerator(rules), rule),
  };
  const keeping = (source: RuleSource, onRun = options.onRun) => {
    const memory = new RuleMemory({ clock, log, path: join(dataDirectory, `${source.kind}.json`) });
    const owed = new OwedCommands({ log, path: join(directory, `owed-${source.kind}.json`) });
    const followUps = new FollowUps({
      log,
      path: join(directory, `follow-ups-${source.kind}.json`),
    });
    const keeper = new Compliance({
      ...{ ...options, onRun, source, machine, enforcer, turn, memory, owed, followUps, root },
      waiverOf: waivers[source.kind],
      ready: recovered.then(() => fleet?.ready),
    });
    fleet?.onChange(() => keeper.retry());
    return keeper;
  };
  return {
    compliance: keeping({
      kind: 'compliance',
      compile: (file) => compileRules(file, evaluator.language),
    }),
    generators: keeping(
      {
        kind: 'generators',
        compile: (file, pack) => compileGenerator(file, pack, evaluator.language, nodes),
      },
      (report, events, before) => {
        const told = events.map((event) => ({ ...event, rules: toldGenerator(event.rules) }));
        options.onRun(report, told, before);
      },
    ),
    ...{ enforcer, machine, turn, pause, waivers },
    madeChange: async (id) => madeChange(journal.find(id), machine.files),
  };
}

interface EnforcerParts extends Pick<OpenCompliance, 'machine' | 'pause'> {
  readonly directory: string;
  readonly journal: ChangeJournal;
  readonly run: ReturnType<typeof programRunner>;
}

function createEnforcer(
  options: ComplianceOptions,
  { directory, machine, pause, run, journal }: EnforcerParts,
): Enforcer {
  const { clock, log, root = '/', ownerDirectory = OWNER_DIRECTORY } = options;
  const service = findOwnService();
  return new Enforcer({
    clock,
    log,
    files: machine.files,
    writer: new FileWriter({
      root,
      run: (words) => run(words, COPY_MS),
      refusal: () => pause.reason(),
    }),
    run: lastingPrograms({ run, directory, isService: service === 'free' }),
    pause,
    ceiling: () => readCeiling(join(ownerDirectory, CEILING_FILE)),
    confinement: (change) =>
      service === 'confined' ? confinementRefusal(change, root) : undefined,
    budget: new ChangeBudget({ log, directory, limits: options.limits }),
    fights: new RuleFights({ log, directory, mendsMax: options.limits?.mendsMax }),
    journal,
  });
}

async function recover(enforcer: Enforcer, log: Log): Promise<void> {
  try {
    await enforcer.recover();
  } catch (error) {
    log.error('changes that were cut off are left as they are', { reason: messageOf(error) });
  }
}

function programRunner(clock: Clock, searchPath: string) {
  // A package manager that is ended half-way leaves more to mend than it would by its end.
  const { signal } = new AbortController();
  return (words: readonly string[], timeoutMs: number) =>
    runPlugin({ words, timeoutMs, searchPath, signal }, clock);
}

import type { Host } from '@/agent/collectors/host';
import { readScript } from '../processes/process-origin';
import { askSupervisor, isSupervisor } from '../supervisors/ask-supervisor';
import type { SupervisedProgram } from '../supervisors/supervised-program';
import {
  type Absence,
  isReplaced,
  type Part,
  type Sighting,
  type Survey,
  TOGETHER_MS,
} from './part-ledger';
import type { RunningService, Services } from './running-services';
import { isEngine, type ServiceProcess } from './service-processes';

/** The supervisor's configuration shows that the program is meant to run. */
const NAMED_LEARN_MS = 60_000;
/** A shorter process is no replacement for a program. */
const BRIEF_MS = 60_000;
const LOOP_MS = 20_000;
const WAITING = /^(?:sleep|flock|timeout|inotifywait|(?:ba|da)?sh)$/;

export interface ProgramSurvey extends Survey {
  /** The program that each process runs. */
  readonly byProcess: ReadonlyMap<ServiceProcess, Sighting>;
}

/** What each supervisor of a service reports; `undefined` for one that cannot be asked. */
type Answers = ReadonlyMap<ServiceProcess, readonly SupervisedProgram[] | undefined>;

interface SurveyContext {
  readonly host: Host;
  readonly signal: AbortSignal;
  readonly learnMs: number;
}

export async function surveyPrograms(
  context: SurveyContext,
  services: Services,
  before: readonly Part[],
): Promise<ProgramSurvey> {
  const running = [...services.running.values()];
  const answers = new Map(
    await Promise.all(running.map(async (one) => [one.name, await ask(context, one)] as const)),
  );
  const known = new Set(before.map(({ name }) => name));
  const byProcess = new Map(
    running
      .flatMap((service) => programsOf(context, service, answers.get(service.name) ?? new Map()))
      .filter(([process, { name, ageMs }]) =>
        known.has(name) ? !isLooping(process) : ageMs >= BRIEF_MS,
      ),
  );
  return {
    byProcess,
    sightings: [...byProcess.values()],
    describe: ({ title, unit }) => `${title} is running in ${unit}`,
    absenceOf(part, present) {
      const service = services.running.get(part.unit);
      if (service === undefined) return services.isEnabled(part.unit) ? 'paused' : 'removed';
      const problem = `${part.title} is no longer running in ${part.unit}`;
      const reported = supervisorsView(part, answers.get(part.unit) ?? new Map(), problem);
      if (reported !== undefined) return reported;
      if (service.isChanging) return 'paused';
      return isReplaced(part, present) ? 'removed' : { problem };
    },
  };
}

/** A program in a crash loop nearly always has a process, but never a lasting one. */
function isLooping({ ageMs, parent }: ServiceProcess): boolean {
  return ageMs < LOOP_MS && parent?.isRespawning === true;
}

/** @returns `undefined` if no supervisor knows about the program */
function supervisorsView(
  { supervision, title, isReported }: Part,
  bySupervisor: Answers,
  problem: string,
): Absence | undefined {
  const answers = [...bySupervisor.values()];
  if (supervision === undefined || answers.length === 0) return undefined;
  const own = [...bySupervisor].flatMap(([{ isRespawning }, list = []]) =>
    list
      .filter(({ name }) => name === title)
      .map((one) => (one.pid && isRespawning ? { ...one, failure: 'it keeps restarting' } : one)),
  );
  const failure = own.find((program) => program.failure !== undefined)?.failure;
  if (failure !== undefined) return { problem: `${problem}: ${failure}` };
  // It has only just started.
  if (own.some(({ pid }) => pid !== undefined)) return 'paused';
  // A program that was stopped on purpose may fail at its next start.
  if (own.length > 0) return isReported ? 'removed' : 'paused';
  if (!answers.includes(undefined)) return 'removed';
  return supervision === 'named' ? 'paused' : undefined;
}

async function ask(
  { host, signal }: SurveyContext,
  { processes }: RunningService,
): Promise<Answers> {
  const answers = processes.filter(isSupervisor).map(async (supervisor) => {
    const children = processes.filter(({ parent }) => parent === supervisor).map(({ pid }) => pid);
    return [supervisor, await askSupervisor(host, supervisor, children, signal)] as const;
  });
  return new Map(await Promise.all(answers));
}

/**
 * The children of a supervisor, and those of a custom service's main process. A packaged daemon
 * starts and ends its own children as needed.
 */
function programsOf(
  context: SurveyContext,
  { name: unit, main, processes, isCustom }: RunningService,
  answers: Answers,
): (readonly [ServiceProcess, Sighting])[] {
  const programOf = (process: ServiceProcess): Program | undefined => {
    const { parent } = process;
    if (isSupervisor(process) || isEngine(process)) return undefined;
    if (parent && answers.has(parent)) return supervised(context, process, answers.get(parent));
    const isChild = process !== main && parent?.parent === undefined;
    return isCustom && isChild ? ownChild(context, process, main) : undefined;
  };
  return processes.flatMap((process) => {
    const program = programOf(process);
    if (program === undefined) return [];
    const sighting = { ...program, name: `${unit}/${program.title}`, unit, ageMs: process.ageMs };
    return [[process, sighting] as const];
  });
}

type Program = Pick<Sighting, 'title' | 'learnMs' | 'supervision'>;

function supervised(
  { host, learnMs }: SurveyContext,
  process: ServiceProcess,
  answer: readonly SupervisedProgram[] | undefined,
): Program | undefined {
  if (answer === undefined)
    return { title: identityOf(host, process), learnMs, supervision: 'unnamed' };
  const title = answer.find(({ pid }) => pid === process.pid)?.name;
  return title ? { title, learnMs: NAMED_LEARN_MS, supervision: 'named' } : undefined;
}

/** A copy of the main program is a worker, and a child that starts later is probably a job. */
function ownChild(
  { host, learnMs }: SurveyContext,
  process: ServiceProcess,
  main: ServiceProcess,
): Program | undefined {
  const title = identityOf(host, process);
  if (WAITING.test(title) || title === identityOf(host, main)) return undefined;
  return { title, learnMs: main.ageMs - process.ageMs <= TOGETHER_MS ? learnMs : undefined };
}

/** Such as `python3 /srv/mailer.py`. Other arguments may be secret. */
function identityOf(host: Host, process: ServiceProcess): string {
  const script = readScript(host, process.pid, process.name);
  return script === undefined ? process.name : `${process.name} ${script}`;
}

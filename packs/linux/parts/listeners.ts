import type { Host } from '@/agent/collectors/host';
import { steadyMs } from '@/agent/collectors/steady-time';
import type { HeldPort } from '../sockets/held-ports';
import { isSupervisor } from '../supervisors/ask-supervisor';
import {
  type Absence,
  type Assessment,
  isReplaced,
  type MissingPart,
  type Part,
  type Sighting,
  type Survey,
  TOGETHER_MS,
} from './part-ledger';
import type { ProgramSurvey } from './programs';
import { type RunningService, type Services, START_MS } from './running-services';
import { isEngine, type ServiceProcess } from './service-processes';

interface ListenerInput {
  readonly host: Host;
  readonly learnMs: number;
  readonly services: Services;
  readonly ports: readonly HeldPort[];
  readonly byProcess: ProgramSurvey['byProcess'];
  readonly programs: Assessment;
}

/** The time from a restart to the first assessment, and a margin. */
const RECONFIGURED_MS = START_MS + 2 * 60_000;

function listenerName(port: number): string {
  return `tcp/${port}`;
}

export function surveyListeners(input: ListenerInput, before: readonly Part[]): Survey {
  const { services, ports } = input;
  const holders = new Set(ports.map(({ pid }) => pid));
  const owners = new Map(
    [...services.running.values()].flatMap((service) =>
      service.processes
        .filter(({ pid }) => holders.has(pid))
        .map((process) => [process.pid, { service, process }] as const),
    ),
  );
  const sightings = ports.flatMap((held): Sighting | [] => {
    const owner = held.pid === undefined ? undefined : owners.get(held.pid);
    const own = owner && sightingOf(input, held, owner.service, owner.process);
    // A known port is not missing while any program listens on it.
    const old = before.find(({ name }) => name === listenerName(held.port));
    if (own !== undefined || old === undefined) return own ?? [];
    const { missingSinceMs: _since, isReported: _reported, ...details } = old;
    return { ...details, ageMs: Number.POSITIVE_INFINITY, learnMs: undefined };
  });
  return {
    sightings,
    describe: ({ unit, title }) => `${title} of ${unit} is open`,
    absenceOf: (part, present) => absenceOf(input, part, present),
  };
}

function absenceOf(
  { host, services, programs }: ListenerInput,
  part: MissingPart,
  present: readonly Part[],
): Absence {
  const service = services.running.get(part.unit);
  if (service === undefined) return services.isEnabled(part.unit) ? 'paused' : 'removed';
  const ofProgram = absenceByProgram(part, programs);
  if (ofProgram !== undefined) return ofProgram;
  if (service.isChanging) return 'paused';
  if (isReplaced(part, present) || isReconfigured(host, part, service, present)) return 'removed';
  const isRecent = steadyMs(host) - part.missingSinceMs < START_MS;
  if (isRecent && hasNewProcess(service, part, START_MS)) return 'waiting';
  return { problem: `${part.unit} is running, but no longer listens on ${part.title}` };
}

function sightingOf(
  { host, learnMs, ports, byProcess }: ListenerInput,
  { port, pid, isEphemeral, isInitial }: HeldPort,
  { name: unit, main }: RunningService,
  process: ServiceProcess,
): Sighting | undefined {
  // Their ports come and go with what they run.
  if (isEngine(process) || isSupervisor(process)) return undefined;
  const program = programOf(process, byProcess);
  const isJob =
    program?.supervision === undefined &&
    process.parent?.parent !== undefined &&
    process.name !== main.name &&
    main.ageMs - process.ageMs > TOGETHER_MS;
  const isRandom =
    isEphemeral && !host.tryText(`/proc/${pid}/cmdline`)?.split(/\D+/).includes(String(port));
  if (isRandom) return undefined;
  return {
    name: listenerName(port),
    unit,
    title: `port ${port}`,
    // A process may open a port long after its start, which only an earlier reading can show.
    ageMs: isInitial ? process.ageMs : Math.min(process.ageMs, TOGETHER_MS),
    learnMs: isJob ? undefined : learnMs,
    process: process.name,
    siblings: ports
      .filter((other) => other.pid === pid && other.port !== port)
      .slice(0, 5)
      .map((other) => listenerName(other.port)),
    program: program?.name,
    supervision: program?.supervision,
  };
}

function programOf(
  process: ServiceProcess | undefined,
  byProcess: ProgramSurvey['byProcess'],
): Sighting | undefined {
  return process && (byProcess.get(process) ?? programOf(process.parent, byProcess));
}

/** A missing program has its own alert, and one that was stopped on purpose needs no port. */
function absenceByProgram(
  { program, supervision }: Part,
  { parts, present }: Assessment,
): Absence | undefined {
  const isOwn = ({ name }: Part): boolean => name === program;
  if (present.some(isOwn)) return undefined;
  if (parts.some(isOwn)) return 'paused';
  return supervision === 'named' ? 'removed' : undefined;
}

/** Whether its process has kept its other ports through a restart, a reload or a configuration change. */
function isReconfigured(
  host: Host,
  part: Part,
  service: RunningService,
  present: readonly Part[],
): boolean {
  if (part.isReported || !present.some(({ name }) => part.siblings?.includes(name))) return false;
  if (hasNewProcess(service, part, RECONFIGURED_MS)) return true;
  if (!/^[\w-]+$/.test(part.process ?? '')) return false;
  const folder = `/etc/${part.process}`;
  return host
    .list(folder)
    .some((file) => host.wallMs() - (host.modifiedMs(`${folder}/${file}`) ?? 0) < RECONFIGURED_MS);
}

function hasNewProcess({ processes }: RunningService, part: Part, ageMsMax: number): boolean {
  return processes.some(({ name, ageMs }) => name === part.process && ageMs < ageMsMax);
}

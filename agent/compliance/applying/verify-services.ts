import { setTimeout as sleep } from 'node:timers/promises';
import { AppError } from '@/common/base/errors';
import { systemClock } from '@/common/node/system-clock';
import type { MachineView } from '../inspection/machine-view';
import type { ServiceFacts } from '../inspection/service-managers';
import { activatedServices, postCommand, reloadedServices } from '../planning/post-command';
import type { ReloadChecks } from './reload-checks';

/** A service that may still fail after its reload or restart. */
export interface ActivatedService {
  readonly name: string;
  /** Its automatic restarts so far. Omitted if it may exit by design. */
  readonly restarts?: number | undefined;
}

export interface VerificationDeps {
  readonly machine: MachineView;
  readonly reloadChecks: ReloadChecks;
}

/** Rejects with the reason if the command has not had its effect. */
export type Verification = () => Promise<readonly ActivatedService[]>;

/** Services that were running have exited with the new files. */
export class ServiceCrash extends AppError {
  readonly services: readonly string[];

  constructor(message: string, services: readonly string[]) {
    super('INVALID', message);
    this.services = services;
  }
}

/** systemd reports success before a simple service has read its configuration. */
const SETTLE_MS = 1_000;
/** How long to wait for a first automatic restart, which a busy port or a lock file may need. */
const RETRY_WAIT_MS = 10_000;

/** By default, systemd gives up on a service and its socket after five starts in ten seconds. */
const RESTART_GAP_MS = 3_000;

/** When each service of a host was last restarted by a command. */
const restartedMs = new WeakMap<MachineView, Map<string, number>>();

export function hasFailed(facts: ServiceFacts | undefined): boolean {
  return facts?.isRunning === false && !['', 'success'].includes(facts.process?.result ?? '');
}

/** Call before a reload or restart, whose exit code does not show that the files were accepted. */
export async function prepareVerification(
  words: readonly string[],
  deps: VerificationDeps,
): Promise<Verification> {
  const verifications = await Promise.all(
    activatedServices(words).map((name) => prepareService(name, words, deps)),
  );
  return async () => {
    const ends = await Promise.allSettled(verifications.map((verify) => verify?.() ?? []));
    const errors = ends.flatMap((end): unknown[] =>
      end.status === 'rejected' ? [end.reason] : [],
    );
    const crashes = errors.filter((error) => error instanceof ServiceCrash);
    const crashed = crashes.flatMap(({ services }) => services);
    if (crashes[0] !== undefined) throw new ServiceCrash(crashes[0].message, crashed);
    if (errors.length > 0) throw errors[0];
    return ends.flatMap((end) => (end.status === 'fulfilled' ? end.value : []));
  };
}

async function prepareService(
  name: string,
  words: readonly string[],
  { machine, reloadChecks }: VerificationDeps,
): Promise<Verification | undefined> {
  const before = await machine.service(name).catch(() => undefined);
  if (!before?.process?.result) return undefined;
  const isReload = postCommand(words).interrupts !== true;
  if (!isReload) await awaitRestartGap(name, machine);
  if (!before.isRunning) {
    // It may be down for another reason, so its failure is reported and the files are kept.
    const isStarted = words.includes('restart') || words.includes('reload-or-restart');
    return isStarted ? () => sleep(SETTLE_MS, [{ name }]) : undefined;
  }
  const { pid, restarts } = before.process;
  if (pid === 0) return undefined;
  const verifyReload = isReload ? await reloadChecks.prepare(pid, machine.files) : undefined;
  if (verifyReload === undefined) return () => verifyRunning(name, restarts, words, machine);
  return async () => {
    const reason = await verifyReload();
    if (reason !== undefined) throw new AppError('INVALID', reason);
    return [];
  };
}

/** An operator's requests skip the restart limit, and a script can send them in quick succession. */
async function awaitRestartGap(name: string, machine: MachineView): Promise<void> {
  const times = restartedMs.get(machine) ?? new Map<string, number>();
  restartedMs.set(machine, times);
  const leftMs = (times.get(name) ?? -Infinity) + RESTART_GAP_MS - systemClock.nowMs();
  if (leftMs > 0) await sleep(leftMs);
  times.set(name, systemClock.nowMs());
}

async function verifyRunning(
  name: string,
  restartsBefore: number,
  words: readonly string[],
  machine: MachineView,
): ReturnType<Verification> {
  const isRestart = postCommand(words).interrupts === true;
  const after = await settledFacts(name, isRestart ? 0 : restartsBefore, machine);
  if (after?.process === undefined) return [{ name }];
  // A service that was already restarted automatically may exit by design.
  const restarts = restartsBefore === 0 ? after.process.restarts : undefined;
  // systemd counts the exit on an unhandled SIGHUP as a success.
  const hasStopped = after.runs === 'inactive' && reloadedServices(words).includes(name);
  if (!hasFailed(after) && !hasStopped && (restarts ?? 0) < 2) return [{ name, restarts }];
  const action = isRestart ? 'restart' : 'reload';
  const message = `service ${name} exited after its ${action} (see "journalctl -u ${name}")`;
  throw new ServiceCrash(message, [name]);
}

/** The status once the service has had time to start, including one automatic restart. */
async function settledFacts(
  name: string,
  restarts: number,
  machine: MachineView,
): Promise<ServiceFacts | undefined> {
  const read = (): Promise<ServiceFacts | undefined> =>
    sleep(SETTLE_MS).then(() => machine.service(name).catch(() => undefined));
  let facts = await read();
  for (let leftMs = RETRY_WAIT_MS; leftMs > 0; leftMs -= SETTLE_MS) {
    if (!facts?.isRestarting || facts.process?.restarts !== restarts) break;
    facts = await read();
  }
  return facts?.process?.restarts === restarts + 1 ? read() : facts;
}

import { messageOf } from '@/common/base/errors';
import type { MachineView } from '../inspection/machine-view';
import { activatedServices, postCommand } from '../planning/post-command';
import type { Enforced, Enforcer } from './enforcer';
import {
  type ActivatedService,
  prepareVerification,
  ServiceCrash,
  type VerificationDeps,
} from './verify-services';

interface VerifiedCommand {
  /** @param running the services that this command would not start again if they crashed */
  readonly run: (running: readonly string[]) => Promise<Enforced>;
  /** Whether a service is down because of an earlier command. A reload would not start it. */
  readonly needsStart: (service: string) => Promise<boolean>;
}

/**
 * Runs a post-command, and verifies the services that it reloads or restarts.
 * @throws {AppError} if it fails or has no effect
 */
export async function runVerified(
  words: readonly string[],
  deps: VerificationDeps & { readonly enforcer: Pick<Enforcer, 'startAgain'> },
  { run, needsStart }: VerifiedCommand,
): Promise<{ made: Enforced; services: readonly ActivatedService[] }> {
  const { machine, enforcer } = deps;
  const names = activatedServices(words);
  const services: ActivatedService[] = [];
  let started = 0;
  for (const name of names) {
    if (!(await needsStart(name))) continue;
    const verify = await prepareVerification(['systemctl', 'restart', name], deps);
    const made = await enforcer.startAgain(name, postCommand(words));
    if (made.is === 'made') services.push(...(await verify()));
    // Each has read the current files, and a signal could end a service that is still starting.
    if (made.is === 'refused' || ++started === names.length) return { made, services };
  }
  const verify = await prepareVerification(words, deps);
  const made = await detectingCrash(words, machine, run);
  return { made, services: made.is === 'made' ? await verify() : [] };
}

/** A crash can also fail the command itself. Of these, only a restart recovers by running again. */
async function detectingCrash(
  words: readonly string[],
  machine: MachineView,
  run: VerifiedCommand['run'],
): Promise<Enforced> {
  const select = async (names: readonly string[], isRunning: boolean): Promise<string[]> => {
    const all = await Promise.all(
      names.map((name) => machine.service(name).catch(() => undefined)),
    );
    return names.filter((_, at) => all[at]?.process?.result && all[at].isRunning === isRunning);
  };
  const running = await select(words.includes('restart') ? [] : activatedServices(words), true);
  try {
    return await run(running);
  } catch (error) {
    const exited = await select(running, false);
    throw exited.length > 0 ? new ServiceCrash(messageOf(error), exited) : error;
  }
}

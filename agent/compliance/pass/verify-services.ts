import { setTimeout as sleep } from 'node:timers/promises';
import { AppError } from '@/common/base/errors';
import type { MachineView } from '../machine-view';
import { activatedServices, postCommand } from '../post-command';

/** Rejects with the reason if the command has not had its effect. */
export type Verification = () => Promise<void>;

/** A service that was running has exited with the new files. */
export class ServiceCrash extends AppError {}

/** systemd reports success before a simple service has read its configuration. */
const SETTLE_MS = 1_000;

/**
 * Call before a reload or restart, because its exit code does not show that the service accepted
 * the files. A service that was not running may be down for another reason, and is not verified.
 */
export async function prepareVerification(
  words: readonly string[],
  machine: MachineView,
): Promise<Verification> {
  const isRestart = postCommand(words).interrupts === true;
  const verifications = await Promise.all(
    activatedServices(words).map((name) => prepareService(name, isRestart, machine)),
  );
  return async () => void (await Promise.all(verifications.map((verify) => verify?.())));
}

async function prepareService(
  name: string,
  isRestart: boolean,
  machine: MachineView,
): Promise<Verification | undefined> {
  const before = await machine.service(name).catch(() => undefined);
  if (!before?.isRunning || !before.process?.pid) return undefined;
  const { pid, restarts } = before.process;
  const title = await machine.files.text(`/proc/${pid}/cmdline`).catch(() => undefined);
  if (!isRestart && title?.startsWith('nginx: master')) {
    const { prepareNginxReload } = await import('./verify-nginx-reload');
    return prepareNginxReload(pid, machine.files);
  }
  return async () => {
    await sleep(SETTLE_MS);
    const after = await machine.service(name).catch(() => undefined);
    if (after?.process === undefined) return;
    const hasFailed = !after.isRunning && after.process.result !== 'success';
    // A service that was already restarted automatically may exit by design.
    const isLooping = isRestart && restarts === 0 && after.process.restarts > 0;
    if (hasFailed || isLooping) {
      const action = isRestart ? 'restart' : 'reload';
      const message = `service ${name} exited after its ${action} (see "journalctl -u ${name}")`;
      throw new ServiceCrash('INVALID', message);
    }
  };
}

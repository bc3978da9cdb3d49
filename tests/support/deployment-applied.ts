import { setTimeout as sleep } from 'node:timers/promises';
import type { PushedPacks } from '@/agent/uplink/pushed-packs/pushed-packs';

/** A deployment that is still being staged would recreate a directory that the test removes. */
export async function deploymentApplied(packs: PushedPacks | undefined): Promise<void> {
  while (packs?.isWorking) await sleep(10);
}

import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';

/**
 * Waits until no file operation is in flight. For a test that abandons an object to simulate a
 * crash, and therefore cannot close it.
 */
export async function fileOperationsEnded(): Promise<void> {
  await nextTurn();
  while (process.getActiveResourcesInfo().some((type) => /^(FS|Close)Req/.test(type))) {
    await sleep(1);
  }
}

import { expect, test } from 'vitest';
import { deviceSettings } from '@/common/monitoring/devices/device';
import { DeviceJob } from '@/server/devices/device-job';
import { FakeClock } from '../../support/fake-clock';
import { QuietLog } from '../../support/quiet-log';

const settings = deviceSettings.parse({ address: 'switch' });

/** Runs the job for some time. Polls of devices named `silent…` never end. */
async function pollsOf(failures: Record<string, number>, seconds: number, isHeld = true) {
  const clock = new FakeClock();
  const polls: string[] = [];
  const job = new DeviceJob({
    ...{ clock, log: new QuietLog(), claim: { isHeld } },
    list: async () =>
      Object.entries(failures).map(([nodeId, count]) => ({
        ...{ nodeId, settings, revision: 0, failures: count },
      })),
    async poll({ nodeId }, signal) {
      polls.push(nodeId);
      if (nodeId.startsWith('silent'))
        await new Promise((resolve) => signal.addEventListener('abort', resolve));
    },
  });
  for (let second = 0; second <= seconds; second++) {
    job.expedite(['awaited', 'unknown']);
    await job.wake();
    await clock.advance(1_000);
  }
  await job.stop();
  return (prefix: string) => polls.filter((nodeId) => nodeId.startsWith(prefix)).length;
}

test('silent devices do not delay the others', async () => {
  const silent = Array.from({ length: 50 }, (_, at) => [`silent-${at}`, 2]);
  const count = await pollsOf({ ...Object.fromEntries(silent), healthy: 0 }, 130);
  expect([count('healthy'), count('silent')]).toEqual([3, 4]);
});

test('only a first failure is retried early', async () => {
  const count = await pollsOf({ unconfirmed: 1, confirmed: 2 }, 20);
  expect([count('unconfirmed'), count('confirmed')]).toEqual([2, 1]);
});

test('a device that alerting waits for is polled every 15 seconds', async () => {
  const count = await pollsOf({ awaited: 0, other: 0 }, 35);
  expect([count('awaited'), count('other')]).toEqual([3, 1]);
});

test('a server without the claim polls nothing', async () => {
  expect((await pollsOf({ healthy: 0 }, 70, false))('healthy')).toBe(0);
});

import { expect, test, vi } from 'vitest';
import { afterRunning } from '@/agent/uplink/after-running';
import { FakeClock } from '../../support/fake-clock';

function start(delayMs = 10_000) {
  const [clock, onTimeout] = [new FakeClock(), vi.fn()];
  return { clock, onTimeout, cancel: afterRunning(clock, delayMs, onTimeout) };
}

test.each([400, 2_500, 10_000])(
  'an agent that runs times out once, after %i ms',
  async (delayMs) => {
    const { clock, onTimeout } = start(delayMs);
    await clock.advance(delayMs - 1);
    expect(onTimeout).not.toHaveBeenCalled();
    await clock.advance(1);
    expect(onTimeout).toHaveBeenCalledOnce();
    expect(clock.pendingTimers).toBe(0);
  },
);

test.each([0, 5_000, 9_000, 9_999])(
  'an agent that is paused after %i ms can still read the response',
  async (ranMs) => {
    const { clock, onTimeout, cancel } = start();
    await clock.advance(ranMs);
    clock.freeze(60_000);
    await clock.advance(100);
    cancel();
    await clock.advance(60_000);
    expect(onTimeout).not.toHaveBeenCalled();
  },
);

test('an agent that is paused again and again still gives up on a silent server', async () => {
  const { clock, onTimeout } = start();
  for (let pause = 1; pause <= 11; pause++) {
    if (pause <= 10) expect(onTimeout).not.toHaveBeenCalled();
    clock.freeze(30_000);
    await clock.advance(0);
  }
  expect(onTimeout).toHaveBeenCalledOnce();
});

test('a step of the wall clock does not move the timeout', async () => {
  const { clock, onTimeout } = start();
  clock.jumpWall(3_600_000);
  await clock.advance(9_999);
  expect(onTimeout).not.toHaveBeenCalled();
  clock.jumpWall(-7_200_000);
  await clock.advance(1);
  expect(onTimeout).toHaveBeenCalledOnce();
});

import { onTestFinished } from 'vitest';
import type { Clock } from '@/common/base/clock';
import { TimerGroup } from '@/common/base/timer-group';
import { systemClock } from '@/common/node/system-clock';

/**
 * The real clock, whose timers are cancelled when the current test ends. Only for timers that the
 * product leaves on purpose, such as the SIGKILL that follows a SIGTERM.
 * @param atEnd `afterAll` for a clock that a file's tests share
 */
export function clockOfTest(atEnd: (hook: () => void) => void = onTestFinished): Clock {
  const timers = new TimerGroup(systemClock);
  atEnd(() => timers.cancelAll());
  return { ...systemClock, after: (delayMs, callback) => timers.after(delayMs, callback) };
}

interface BenchClock {
  /** Added to the wall clock. */
  readonly shiftMs?: number;
  /** How many times faster time passes, once the process is `speedFromMs` old. */
  readonly speed?: number;
  readonly speedFromMs?: number;
}

function moduleOf(clock: BenchClock): string {
  const options = Object.entries(clock).map(([name, value]) => `${name}=${value}`);
  return new URL(`./bench-clock.mjs?${options.join('&')}`, import.meta.url).href;
}

/** The Node.js flag that gives a process this clock. */
export function clockFlag(clock: BenchClock): string {
  return `--import=${moduleOf(clock)}`;
}

/**
 * Sets this process's wall clock back by less than an hour, to a time within the hour.
 * @returns the Node.js flag that gives another process the same clock
 */
export async function setTimeOfHour(offsetMs: number): Promise<string> {
  const shiftMs = -((Date.now() - Math.round(offsetMs)) % 3_600_000);
  await import(moduleOf({ shiftMs }));
  return clockFlag({ shiftMs });
}

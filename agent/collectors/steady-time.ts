import { z } from 'zod';
import type { CollectorMemory } from './collector-memory';
import type { Host } from './host';

const MEMORY_KEY = 'steady_time';

const reading = z.object({
  bootId: z.string(),
  sinceBootMs: z.number(),
  wallMs: z.number(),
  steadyMs: z.number(),
});

type Reading = z.output<typeof reading>;

/**
 * The time for windows and other remembered moments. It continues across restarts like the wall
 * clock, but ignores its steps, so compare it only with itself.
 */
export function steadyMs(host: Pick<Host, 'wallMs' | 'steadyMs'>): number {
  return host.steadyMs?.() ?? host.wallMs();
}

/**
 * Implements `Host.steadyMs` with the kernel's time since boot. Only the length of a reboot is
 * taken from the wall clock.
 * @param bootId empty on a system without one, where every restart counts as a reboot
 */
export function openSteadyTime(
  clocks: { wallMs(): number; sinceBootMs(): number },
  bootId: string,
  memory: CollectorMemory,
): () => number {
  const saved = memory.get(MEMORY_KEY, reading);
  const [wallMs, sinceBootMs] = [clocks.wallMs(), clocks.sinceBootMs()];
  const passedMs = (last: Reading): number =>
    bootId !== '' && last.bootId === bootId ? sinceBootMs - last.sinceBootMs : wallMs - last.wallMs;
  const originMs = (saved ? saved.steadyMs + Math.max(0, passedMs(saved)) : wallMs) - sinceBootMs;
  memory.addToEachWrite(MEMORY_KEY, (): Reading => {
    const sinceBootMs = clocks.sinceBootMs();
    return { bootId, sinceBootMs, wallMs: clocks.wallMs(), steadyMs: originMs + sinceBootMs };
  });
  return () => originMs + clocks.sinceBootMs();
}

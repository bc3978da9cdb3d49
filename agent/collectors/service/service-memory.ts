import { z } from 'zod';
import type { CollectorMemory } from '../collector-memory';

const knownService = z.object({
  pack: z.string(),
  /** Its possible systemd units, without `.service`. */
  units: z.array(z.string()),
  /** `enabled`: starts at boot, but has not responded yet. */
  state: z.enum(['enabled', 'seen', 'forgotten']),
  /** Its program was in a standard directory, so its absence there means that it was uninstalled. */
  wasInstalled: z.boolean(),
  hadMetrics: z.boolean(),
  /** When a service that runs elsewhere, such as in a container, is no longer expected. */
  untilMs: z.number().optional(),
});

export type KnownService = z.output<typeof knownService>;

const PREFIX = 'service:';

export function recallService(memory: CollectorMemory, pack: string): KnownService | undefined {
  return memory.get(`${PREFIX}${pack}`, knownService);
}

export function rememberService(memory: CollectorMemory, service: KnownService): void {
  const isUrgent = service.untilMs === undefined || service.state === 'forgotten';
  memory.set(`${PREFIX}${service.pack}`, service, { isUrgent });
}

/** @param name a pack or one of its units: `redis`, `redis-server.service` */
export function findService(memory: CollectorMemory, name: string): KnownService | undefined {
  return memory
    .keys()
    .filter((key) => key.startsWith(PREFIX))
    .flatMap((key) => memory.get(key, knownService) ?? [])
    .find(({ pack, units }) => pack === name || units.includes(unitOf(name)));
}

/** `postgresql` for `postgresql.service` and `postgresql@15-main.service`. */
export function unitOf(name: string): string {
  return name.replace(/(?:@.*|\.service)$/, '');
}

import { readFileSync, rmSync } from 'node:fs';
import { z } from 'zod';
import type { Clock } from '@/common/base/clock';
import { messageOf } from '@/common/base/errors';
import { parseJson } from '@/common/base/json';
import type { Log } from '@/common/base/log';
import { RESTART_GRACE_MS } from '@/common/fleet/service-members';
import { type RoleDescriptor, roleDescriptor } from '@/common/monitoring/role';
import { hasErrno, writeFileAtomic } from '@/common/node/atomic-file';

const storedRoles = z.object({ stoppedMs: z.number(), roles: z.array(roleDescriptor) });

/** Groups are detected and checks have run by then. */
const CARRIED_MS = 30_000;

/** Keeps passing services across a planned restart of the agent, until they have a new result. */
export class RestartMemory {
  readonly #path: string;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #untilMs: number;
  #carried: readonly RoleDescriptor[];

  constructor(path: string, clock: Clock, log: Log) {
    this.#path = path;
    this.#clock = clock;
    this.#log = log;
    this.#untilMs = clock.nowMs() + CARRIED_MS;
    this.#carried = this.#take();
  }

  /** Adds the remembered services that are absent or unknown so far. */
  complete(current: readonly RoleDescriptor[]): readonly RoleDescriptor[] {
    if (this.#carried.length === 0) return current;
    const isDecided = ({ id }: RoleDescriptor): boolean =>
      current.some((role) => role.id === id && role.health !== 'unknown');
    const isOver = this.#clock.nowMs() >= this.#untilMs;
    this.#carried = isOver ? [] : this.#carried.filter((role) => !isDecided(role));
    const all = new Map([...current, ...this.#carried].map((role) => [role.id, role]));
    return [...all.values()];
  }

  get isEmpty(): boolean {
    return this.#carried.length === 0;
  }

  save(current: readonly RoleDescriptor[]): void {
    const roles = current.filter(({ health }) => health === 'passing');
    if (roles.length === 0) return;
    try {
      writeFileAtomic(this.#path, JSON.stringify({ stoppedMs: this.#clock.wallMs(), roles }));
    } catch (error) {
      this.#log.warn('failed to save the services', { path: this.#path, reason: messageOf(error) });
    }
  }

  /** Deletes the file, so that a later crash or reboot finds none. */
  #take(): readonly RoleDescriptor[] {
    try {
      const stored = storedRoles.safeParse(parseJson(readFileSync(this.#path, 'utf8'))).data;
      rmSync(this.#path);
      const ageMs = this.#clock.wallMs() - (stored?.stoppedMs ?? 0);
      return stored !== undefined && ageMs >= 0 && ageMs < RESTART_GRACE_MS ? stored.roles : [];
    } catch (error) {
      if (!hasErrno(error, 'ENOENT'))
        this.#log.warn('failed to read the services', {
          path: this.#path,
          reason: messageOf(error),
        });
      return [];
    }
  }
}

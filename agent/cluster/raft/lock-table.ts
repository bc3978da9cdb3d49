import { z } from 'zod';

export const LOCK_LIMITS = {
  holders: 1_000,
  limit: 100,
  ttlMsMin: 3_000,
  ttlMsMax: 60_000,
} as const;

export const lockName = z
  .string()
  .regex(/^\w[\w./:-]{0,127}$/, 'expected at most 128 letters, digits and _ . / : -');

/** `holder` is a random ID that only the client knows. */
const identity = { name: lockName, holder: z.string().min(1).max(64) };
const terms = {
  owner: z.string().max(200),
  limit: z.int().min(1).max(LOCK_LIMITS.limit),
  ttlMs: z.int().min(LOCK_LIMITS.ttlMsMin).max(LOCK_LIMITS.ttlMsMax),
};

/** Each is idempotent, so a client may retry when the outcome is unknown. */
export const lockRequest = z.discriminatedUnion('op', [
  z.object({ op: z.literal('acquire'), ...identity, ...terms }),
  z.object({ op: z.literal('renew'), ...identity }),
  z.object({ op: z.literal('release'), ...identity }),
]);

export const lockCommand = z.union([
  lockRequest,
  /** Proposed by the leader. It has no effect if the lease was renewed in the meantime. */
  z.object({ op: z.literal('expire'), ...identity, version: z.int() }),
]);

export const lease = z.object({
  ...identity,
  ...terms,
  /** Fencing token: the log index of the acquisition. */
  token: z.int(),
  /** Log index of the last renewal. */
  version: z.int(),
});

export const lockResult = z.discriminatedUnion('is', [
  z.object({ is: z.literal('held'), token: z.int() }),
  z.object({ is: z.literal('not-held') }),
  z.object({ is: z.literal('busy'), reason: z.string() }),
  z.object({ is: z.literal('conflict'), reason: z.string() }),
]);

export type LockRequest = z.infer<typeof lockRequest>;
export type LockCommand = z.infer<typeof lockCommand>;
export type Lease = z.infer<typeof lease>;
export type LockResult = z.infer<typeof lockResult>;
type Acquire = Extract<LockRequest, { op: 'acquire' }>;

/** While this lock is held, no other can be acquired. */
export const RECOVERY_LOCK = 'opsbro/recovery';

/** The replicated state machine. It is deterministic and reads no clock. */
export class LockTable {
  #leases: readonly Lease[];

  constructor(leases: readonly Lease[]) {
    this.#leases = leases;
  }

  get leases(): readonly Lease[] {
    return this.#leases;
  }

  apply(command: LockCommand, index: number): LockResult {
    const own = this.#find(command);
    const others = this.#leases.filter((each) => each !== own);
    if (command.op === 'release' || command.op === 'expire') {
      if (command.op === 'release' || command.version === own?.version) this.#leases = others;
      return { is: 'not-held' };
    }
    if (own !== undefined) {
      this.#leases = [...others, { ...own, version: index }];
      return { is: 'held', token: own.token };
    }
    if (command.op === 'renew') return { is: 'not-held' };
    const obstacle = this.obstacleTo(command);
    if (obstacle !== undefined) return obstacle;
    const { op: _op, ...granted } = command;
    this.#leases = [...others, { ...granted, token: index, version: index }];
    return { is: 'held', token: index };
  }

  /** Why the acquisition would fail now. */
  obstacleTo(request: Acquire): LockResult | undefined {
    if (this.#find(request) !== undefined) return undefined;
    if (this.#leases.some(({ name }) => name === RECOVERY_LOCK)) {
      return { is: 'busy', reason: 'leases from before the recovery may still be valid' };
    }
    const holders = this.#leases.filter(({ name }) => name === request.name);
    const limit = holders[0]?.limit ?? request.limit;
    if (limit !== request.limit) {
      return { is: 'conflict', reason: `it is held with limit ${limit}, not ${request.limit}` };
    }
    if (holders.length >= limit) {
      return { is: 'busy', reason: `held by ${holders.map(({ owner }) => owner).join(', ')}` };
    }
    const isFull = this.#leases.length >= LOCK_LIMITS.holders;
    return isFull
      ? { is: 'busy', reason: `the zone has ${LOCK_LIMITS.holders} leases` }
      : undefined;
  }

  #find({ name, holder }: LockCommand): Lease | undefined {
    return this.#leases.find((each) => each.name === name && each.holder === holder);
  }
}

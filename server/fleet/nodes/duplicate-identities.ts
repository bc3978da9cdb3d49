import { createHash } from 'node:crypto';
import { z } from 'zod';

const duplicate = z.object({
  /** Derived from its first ticket and machine ID. */
  id: z.string(),
  /** Its valid tickets in hex: the confirmed one and possibly the next. */
  tickets: z.array(z.string()),
  address: z.string(),
  hostname: z.string(),
  machineId: z.string(),
  bootId: z.string(),
  sinceMs: z.number(),
  lastSeenMs: z.number(),
  /** Another host was chosen, so this one needs a new identity. */
  isRejected: z.boolean(),
});

/** A host involved in an identity conflict, stored in `Node.claimants`. */
export type DuplicateIdentity = z.infer<typeof duplicate>;

const DUPLICATES_MAX = 16;

/** Parses the JSON column, ignoring invalid content. */
export function duplicateIdentitiesOf(stored: unknown): readonly DuplicateIdentity[] {
  const parsed = z.array(duplicate).safeParse(stored);
  return parsed.success ? parsed.data : [];
}

export type Claim = Pick<DuplicateIdentity, 'address' | 'hostname' | 'machineId' | 'bootId'>;

export function newDuplicate(
  claim: Claim,
  tickets: readonly (Uint8Array | null)[],
  nowMs: number,
): DuplicateIdentity {
  const shown = tickets.flatMap((ticket) => (ticket === null ? [] : [hex(ticket)]));
  return {
    ...claim,
    id: duplicateId(shown[0] ?? '', claim.machineId),
    tickets: shown,
    sinceMs: nowMs,
    lastSeenMs: nowMs,
    isRejected: false,
  };
}

/** Adds a duplicate, or records that a known one reconnected. */
export function withDuplicate(
  duplicates: readonly DuplicateIdentity[],
  { ticket, ...claim }: Claim & { readonly ticket: Uint8Array },
  nowMs: number,
): readonly DuplicateIdentity[] {
  const known = duplicates.find((one) => isSame(one, ticket, claim.machineId));
  if (known === undefined) {
    // Keep the earliest entries, so that a host with many tickets cannot evict the others.
    const first = duplicates.slice(0, DUPLICATES_MAX - 1);
    return [...first, newDuplicate(claim, [ticket], nowMs)];
  }
  const seen = { ...known, ...claim, lastSeenMs: nowMs };
  return duplicates.map((one) => (one === known ? seen : one));
}

export function isRejected(
  duplicates: readonly DuplicateIdentity[],
  ticket: Uint8Array,
  machineId: string,
): boolean {
  return duplicates.some((one) => one.isRejected && isSame(one, ticket, machineId));
}

function isSame(
  { tickets, machineId }: DuplicateIdentity,
  ticket: Uint8Array,
  machine: string,
): boolean {
  return machineId === machine && tickets.includes(hex(ticket));
}

function duplicateId(ticket: string, machineId: string): string {
  return createHash('sha256').update(`${ticket} ${machineId}`).digest('hex').slice(0, 16);
}

function hex(ticket: Uint8Array): string {
  return Buffer.from(ticket).toString('hex');
}

/** Omits the tickets, which would allow impersonation. */
export function duplicateView({ tickets: _tickets, ...shown }: DuplicateIdentity) {
  return shown;
}

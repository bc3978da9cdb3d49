import { ticketIssuedMs } from '@/common/protocol/ticket';
import { type DuplicateIdentity, isRejected } from '@/server/fleet/nodes/duplicate-identities';

/** A node's stored tickets. */
export interface Tickets {
  /** The last that the agent confirmed; null before the first. */
  readonly ticket: Uint8Array | null;
  /** Issued but not yet confirmed. */
  readonly nextTicket: Uint8Array | null;
  readonly claimants: readonly DuplicateIdentity[];
}

export interface PresentedTicket {
  /** Empty for none. */
  readonly ticket: Uint8Array;
  readonly machineId: string;
  /** The connection's start time on the server's `Tick` clock. */
  readonly startedMs: number;
}

/** `late` is a call on a connection that the agent has abandoned. It does not indicate a clone. */
export type TicketVerdict = 'good' | 'late' | 'other-chosen' | 'copy';

/** A ticket this far in the future must be forged. */
const AHEAD_MS_MAX = 86_400_000;

/**
 * Distinguishes an agent from its clone.
 * An agent connects sequentially, stores a ticket before confirming it, and presents the stored
 * one. On a connection opened after the last ticket was issued, it therefore presents either that
 * ticket or the confirmed one, even after a crash. An older ticket indicates a clone. A ticket
 * newer than any known one means that the server was restored from a backup.
 */
export function verifyTicket(known: Tickets, shown: PresentedTicket): TicketVerdict {
  const { ticket, nextTicket, claimants } = known;
  if (isRejected(claimants, shown.ticket, shown.machineId)) return 'other-chosen';
  const lastMs = lastIssuedMs(known);
  if (shown.startedMs < lastMs) return 'late';
  if (ticket === null || isEqual(ticket, shown.ticket)) return 'good';
  if (nextTicket !== null && isEqual(nextTicket, shown.ticket)) return 'good';
  const shownMs = ticketIssuedMs(shown.ticket);
  return shownMs > lastMs && shownMs < shown.startedMs + AHEAD_MS_MAX ? 'good' : 'copy';
}

/** When the node's last ticket was issued; 0 if never. */
export function lastIssuedMs({
  ticket,
  nextTicket,
}: Pick<Tickets, 'ticket' | 'nextTicket'>): number {
  return Math.max(issuedMs(ticket), issuedMs(nextTicket));
}

function issuedMs(ticket: Uint8Array | null): number {
  return ticket === null ? 0 : ticketIssuedMs(ticket);
}

export function isEqual(one: Uint8Array, other: Uint8Array): boolean {
  return Buffer.compare(one, other) === 0;
}

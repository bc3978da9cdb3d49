/**
 * An agent must present its latest ticket in the next session. A ticket is 8 bytes of issue time
 * (server milliseconds) and 16 random bytes. A clone or old image presents an outdated one.
 */
export const TICKET_BYTES = 24;

const TIME_BYTES = 8;

/** @param chance 16 random bytes */
export function makeTicket(issuedMs: number, chance: Uint8Array): Uint8Array<ArrayBuffer> {
  const ticket = new Uint8Array(TICKET_BYTES);
  new DataView(ticket.buffer).setBigUint64(0, BigInt(issuedMs));
  ticket.set(chance.subarray(0, TICKET_BYTES - TIME_BYTES), TIME_BYTES);
  return ticket;
}

/** @returns 0 for no ticket */
export function ticketIssuedMs(ticket: Uint8Array): number {
  if (ticket.length !== TICKET_BYTES) return 0;
  return Number(new DataView(ticket.buffer, ticket.byteOffset).getBigUint64(0));
}

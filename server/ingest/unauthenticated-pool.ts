import type { Cancel, Clock } from '@/common/base/clock';
import { networkOf } from '@/server/platform/address-range';

/** Limits the number and lifetime of unauthenticated connections, and shares capacity fairly. */
export interface UnauthenticatedPool {
  enter(connection: { readonly address: string; close(reason: string): void }): Waiting;
}

/** An unauthenticated connection. */
export interface Waiting {
  /** Call on its first message. */
  spoke(): void;
  /** Call when it authenticates or closes. */
  leave(): void;
}

/** A whole fleet may reconnect at once, even from one address; see the handshake queue. */
const CONNECTIONS_MAX = 2_000;
/** Agents send immediately after connecting, but a busy server may be slow to read. */
const SILENT_MS_MAX = 10_000;
const PROOF_MS_MAX = 30_000;

interface Entry {
  readonly network: string;
  isSilent: boolean;
  /** Cancels its timeout. */
  cancel: Cancel;
  close(reason: string): void;
}

/**
 * When the pool is full, evicts from the network with the most connections, longest idle first. A
 * flooding client therefore blocks only itself, while a fleet behind one address can use the whole
 * pool if there is no contention.
 */
export function createUnauthenticatedPool(clock: Clock): UnauthenticatedPool {
  const byNetwork = new Map<string, Set<Entry>>();
  let count = 0;

  function remove(entry: Entry): void {
    const entries = byNetwork.get(entry.network);
    entry.cancel();
    if (entries?.delete(entry) !== true) return;
    count -= 1;
    if (entries.size === 0) byNetwork.delete(entry.network);
  }

  function makeRoom(): void {
    const [largest = []] = [...byNetwork.values()].sort((a, b) => b.size - a.size);
    const entries = [...largest];
    const victim = entries.find(({ isSilent }) => isSilent) ?? entries.at(-1);
    if (victim === undefined) return;
    remove(victim);
    victim.close('Too many unauthenticated connections.');
  }

  return {
    enter({ address, close }) {
      const network = networkOf(address);
      const startedMs = clock.nowMs();
      const cancel = clock.after(SILENT_MS_MAX, () => close('No handshake received.'));
      const entry: Entry = { network, isSilent: true, cancel, close };
      const entries = byNetwork.get(network) ?? new Set();
      byNetwork.set(network, entries.add(entry));
      count += 1;
      if (count > CONNECTIONS_MAX) makeRoom();
      return {
        spoke() {
          if (!entry.isSilent || !byNetwork.get(network)?.has(entry)) return;
          entry.isSilent = false;
          entry.cancel();
          const leftMs = startedMs + PROOF_MS_MAX - clock.nowMs();
          entry.cancel = clock.after(leftMs, () => close('Authentication timed out.'));
        },
        leave: () => remove(entry),
      };
    },
  };
}

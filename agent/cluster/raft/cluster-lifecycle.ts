import { randomBytes } from 'node:crypto';
import { LOCK_LIMITS, LockTable, RECOVERY_LOCK } from './lock-table';
import type { StoredRaft } from './raft-file';
import type { RaftState } from './raft-log';
import { applyEntry } from './raft-node';

/** More than any lost voter can be ahead, so fencing tokens keep increasing after a recovery. */
const RECOVERY_INDEX_GAP = 1_000_000_000;

/** `ORIGIN.GENERATION.NONCE`. Nodes with different IDs ignore each other's messages. */
export function newClusterId(previous = ''): string {
  const [origin, generation = '0'] = previous.split('.');
  const nonce = randomBytes(4).toString('hex');
  return `${origin || nonce}.${Number(generation) + 1}.${nonce}`;
}

/** Whether `next` comes from a recovery of the cluster `current`. */
export function supersedes(next: string, current: string): boolean {
  const [origin, generation] = next.split('.');
  const [currentOrigin, currentGeneration] = current.split('.');
  return origin === currentOrigin && Number(generation) > Number(currentGeneration);
}

/** @param voters empty for a node that joins later and gets its state from the leader */
export function initialState(voters: string[]): RaftState {
  const index = voters.length === 0 ? 0 : 1;
  const snapshot = { index, term: index, voters, leases: [] };
  return { term: index, votedFor: null, snapshot, entries: [] };
}

/** A new cluster with one voter. It grants no lock until leases that it cannot know have expired. */
export function recovered({ cluster, state }: StoredRaft, selfId: string): StoredRaft {
  const table = new LockTable(state.snapshot.leases);
  for (const [at, entry] of state.entries.entries()) {
    applyEntry(table, entry, state.snapshot.index + 1 + at);
  }
  const index = state.snapshot.index + state.entries.length + RECOVERY_INDEX_GAP;
  const barrier = {
    name: RECOVERY_LOCK,
    holder: String(index),
    owner: 'recovery',
    limit: 1,
    ttlMs: LOCK_LIMITS.ttlMsMax,
    token: index,
    version: index,
  };
  const term = state.term + 1;
  const snapshot = { index, term, voters: [selfId], leases: [...table.leases, barrier] };
  return { cluster: newClusterId(cluster), state: { term, votedFor: null, snapshot, entries: [] } };
}

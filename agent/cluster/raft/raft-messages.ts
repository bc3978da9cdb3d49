import { z } from 'zod';
import { lease, lockCommand } from './lock-table';

export const VOTERS_MAX = 5;
export const BATCH_MAX = 128;

const count = z.int().min(0);
export const voterIds = z.array(z.string().max(64)).max(VOTERS_MAX);

export const logEntry = z.object({
  term: count,
  command: z.union([
    lockCommand,
    z.object({ op: z.literal('noop') }),
    z.object({ op: z.literal('voters'), voters: voterIds }),
  ]),
});

export const snapshot = z.object({
  index: count,
  term: count,
  voters: voterIds,
  leases: z.array(lease).readonly(),
});

export const raftRequest = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('vote'),
    term: count,
    /** A pre-vote asks whether an election could succeed, and changes no state. */
    isPreVote: z.boolean(),
    lastIndex: count,
    lastTerm: count,
  }),
  z.object({
    type: z.literal('append'),
    term: count,
    previousIndex: count,
    previousTerm: count,
    entries: z.array(logEntry).max(BATCH_MAX),
    commitIndex: count,
  }),
  z.object({ type: z.literal('snapshot'), term: count, snapshot }),
]);

export const raftResponse = z.object({
  term: count,
  isAccepted: z.boolean(),
  /** The last matching index, or after a rejection the index to retry from. */
  index: count,
});

export type LogEntry = z.infer<typeof logEntry>;
export type Snapshot = z.infer<typeof snapshot>;
export type RaftRequest = z.infer<typeof raftRequest>;
export type RaftResponse = z.infer<typeof raftResponse>;

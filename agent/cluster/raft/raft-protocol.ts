import { z } from 'zod';
import { memberId } from '@/common/fleet/member';
import { lockRequest, lockResult } from './lock-table';
import { raftRequest, voterIds } from './raft-messages';

export const RAFT_TOPIC = 'raft';

const cluster = z.string().regex(/^[0-9a-f]{8}\.\d{1,6}\.[0-9a-f]{8}$/);

/** What only the leader can do. */
export const leaderOperation = z.union([
  lockRequest,
  z.object({ op: z.enum(['add', 'remove']), node: memberId }),
]);

export const raftCall = z.discriminatedUnion('call', [
  z.object({ call: z.literal('message'), cluster, request: raftRequest }),
  z.object({ call: z.literal('status') }),
  /** A node takes part only after this invitation, so one that lost its log cannot vote twice. */
  z.object({ call: z.literal('join'), cluster, voters: voterIds }),
  /** Repeated with the same ID until it is no longer pending. */
  z.object({ call: z.literal('submit'), id: z.string().max(64), operation: leaderOperation }),
]);

export const submission = z.union([
  lockResult,
  z.object({ is: z.enum(['pending', 'not-leader']) }),
]);

export type LeaderOperation = z.infer<typeof leaderOperation>;
export type RaftCall = z.infer<typeof raftCall>;
export type Submission = z.infer<typeof submission>;

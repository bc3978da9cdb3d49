import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { memberId } from './member';

/** The smallest cluster that tolerates a failure. */
export const RAFT_VOTERS_MIN = 3;

const name = machineText(128);

/** A zone's Raft cluster as one node sees it. */
export const raftStatus = z.object({
  /** `client`: this node is not a voter. It can still take locks. */
  state: z.enum(['leader', 'follower', 'candidate', 'client']),
  /** Empty before bootstrap. */
  cluster: machineText(64),
  term: z.number(),
  commitIndex: z.number(),
  leader: z.object({ id: memberId, name }).nullable(),
  /** Without a leader, `isResponsive` comes from gossip and the measurements are null. */
  voters: z
    .array(
      z.object({
        id: memberId,
        name,
        isResponsive: z.boolean(),
        /** Log entries behind the leader. */
        lag: z.number().nullable(),
        roundTripMs: z.number().nullable(),
      }),
    )
    .max(5),
  /** How many more voters may fail. Negative without a quorum. */
  failureTolerance: z.number(),
  leaderForMs: z.number().nullable(),
  /** Leader changes that the leader saw in the last hour. */
  recentElections: z.number(),
  /** Duration of the leader's last log write. */
  diskSyncMs: z.number(),
  /** What reduces stability. Empty when the cluster is stable. */
  warnings: z.array(machineText(512)).max(16),
  locks: z
    .array(
      z.object({
        name,
        owner: machineText(200),
        token: z.number(),
        limit: z.number(),
        /** A minimum, because a new leader counts from its election. */
        heldForMs: z.number().exactOptional(),
      }),
    )
    .max(1_024),
});

export type RaftStatus = z.infer<typeof raftStatus>;

/** The holder of a lock, or the host that claimed a job. */
export interface LockHolder {
  /** As given by the client: `web-1 pid 4711`. */
  readonly owner: string;
  /** Null unless exactly one node of the zone has the owner's host name. */
  readonly nodeId: string | null;
}

export interface HeldLock extends LockHolder {
  readonly name: string;
  /** The fencing token. */
  readonly token: number;
  /** Maximum simultaneous holders. */
  readonly limit: number;
  /** A minimum, because a new leader counts from its election. Older agents omit it. */
  readonly heldForMs?: number;
}

/** One period of a job that runs once per zone. */
export interface ZoneJobRun extends LockHolder {
  readonly job: string;
  /** The scheduled time in the host's time zone: `2027-01-03T02:30`. */
  readonly period: string;
  /** `no-result`: it was interrupted, or its host is unreachable. `finished` includes errors. */
  readonly state: 'running' | 'finished' | 'no-result';
}

/** A zone's locks and jobs, as its Raft leader knows them. */
export interface ZoneLocks {
  readonly zone: string;
  /** Locks and jobs are listed only while Raft is `available`. */
  readonly raft: 'available' | 'no-leader' | 'no-cluster' | 'error' | 'off' | 'unknown';
  /** Why Raft has failed or its state is unknown; otherwise empty. */
  readonly problem: string;
  readonly nodeCount: number;
  /** Nodes that responded without running Raft. Queries stop once it is found. */
  readonly offCount: number;
  /** By name. */
  readonly locks: readonly HeldLock[];
  /** By job, newest period first. */
  readonly jobs: readonly ZoneJobRun[];
}

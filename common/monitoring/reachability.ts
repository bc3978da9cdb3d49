import type { ProbeRequest } from '@/common/base/probe-requests';
import type { PROBE_REASONS } from './check-traits';
import type { ResponseClass } from './service-probe';

/** The probes of one member's port from one node. */
export interface ProbePath {
  readonly nodeId: string;
  readonly nodeName: string;
  readonly request: ProbeRequest;
  readonly address: string;
  readonly port: number;
  /** The node is the member's own. */
  readonly isLocal: boolean;
  /** The node uses the service. */
  readonly isClient: boolean;
  /** The member has stopped listening there, so nothing is sent. */
  readonly isClosed?: boolean;
  /** Absent while it is learning. */
  readonly usual?: UsualResponse;
  /** Absent before the first result. */
  readonly last?: ResponseRun;
  /** Why the node could not run the last probe. */
  readonly unknownReason?: string;
  /** When the whole request was last sent, and not only a connection opened. */
  readonly requestedMs?: number;
  /** When the last two requests were denied. */
  readonly deniedMs?: readonly number[];
}

export interface UsualResponse {
  readonly response: ResponseClass;
  readonly output: string;
  readonly latencyMs: number;
}

/** Consecutive results of one class. */
export interface ResponseRun {
  readonly response: ResponseClass;
  readonly isSlow: boolean;
  readonly output: string;
  readonly latencyMs: number | null;
  readonly count: number;
  readonly sinceMs: number;
  readonly checkedMs: number;
  /** Since when the results have differed from the usual one, in whichever class. */
  readonly changedMs?: number;
}

export interface ReachabilityProblem {
  readonly severity: 'warning' | 'critical';
  readonly sinceMs: number;
  readonly title: string;
  readonly text: string;
  /** Selects the checks that explain it. */
  readonly reasonCode?: (typeof PROBE_REASONS)[number] | undefined;
  /** The keys of the paths that fail. */
  readonly paths: readonly string[];
  /** It began soon after the previous one ended. */
  readonly isRelapse: boolean;
}

/** What the probes have seen of one member of a service. */
export interface Reachability {
  readonly service: string;
  /** The member's own checks, whose problems explain a failed probe. */
  readonly checks: readonly string[];
  readonly paths: readonly ProbePath[];
  /** The member does not serve, so it is not probed. */
  readonly isPaused?: boolean;
  readonly problem?: ReachabilityProblem;
  /** The observed end of the last problem. */
  readonly recovery?: { readonly atMs: number; readonly text: string };
}

/** A member's reachability, as its service's page shows it. */
export interface MemberReachability {
  readonly nodeId: string;
  readonly nodeName: string;
  readonly problem: Pick<ReachabilityProblem, 'severity' | 'sinceMs' | 'text'> | null;
  readonly probes: readonly {
    readonly from: string;
    readonly target: string;
    readonly state: 'ok' | 'learning' | 'failing' | 'unknown';
    readonly output: string;
  }[];
}

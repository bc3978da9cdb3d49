import type { AcceptQueue } from './accept-queues';

/** A queue and how long it has made no progress. */
export interface WatchedQueue extends AcceptQueue {
  /** Grows with each reading without progress. */
  readonly evidence: number;
  /** The length at which it counted as stalled. */
  readonly stalledLength?: number | undefined;
}

/** Two intervals with the same waiting connection, or three with a long queue that never shrank. */
const EVIDENCE_MIN = 6;
const SAME_CONNECTION = 3;
const LONG_QUEUE = 2;
/** A program that uses a port as a lock never accepts the odd connection of a scanner. */
const LENGTH_MIN = 3;
const LONG_LENGTH = 5;

/** Distinguishes a stalled queue from that of a busy server, which is rarely empty either. */
export function nextReading(before: WatchedQueue | undefined, now: AcceptQueue): WatchedQueue {
  if (before === undefined) return { ...now, evidence: 0 };
  const { stalledLength } = before;
  // A queue that stays nearly as long has not recovered.
  if (stalledLength !== undefined && now.length > stalledLength / 2)
    return { ...now, evidence: before.evidence, stalledLength };
  const added = evidenceOf(before, now);
  const evidence = added === 0 ? 0 : before.evidence + added;
  const isStalled = evidence >= EVIDENCE_MIN && now.length >= LENGTH_MIN;
  return { ...now, evidence, stalledLength: isStalled ? now.length : undefined };
}

function evidenceOf(before: AcceptQueue, now: AcceptQueue): number {
  if (now.length < before.length) return 0;
  const earlier = new Set(before.waiting);
  // A busy client reuses some ports, and the kernel some IDs, but not all of them.
  const remaining = now.waiting.filter((id) => earlier.has(id)).length;
  if (remaining > 0 && remaining >= earlier.size / 2) return SAME_CONNECTION;
  // The kernel does not list connections that their clients have reset.
  const isHidden = now.waiting.length < now.length / 2;
  return before.length >= LONG_LENGTH && (isHidden || now.length === before.length)
    ? LONG_QUEUE
    : 0;
}

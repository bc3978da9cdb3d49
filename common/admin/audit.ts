import { z } from 'zod';
import type { Json } from '@/common/base/json';
import { auditTargetRef } from '@/common/base/node-ref';

/** An entry of the append-only audit log. */
export interface AuditRow {
  /** Gapless sequence number from 1, as a decimal string. */
  readonly seq: string;
  readonly atMs: number;
  /** A user ID, `server`, `agent:<node id>`, or `nobody` if unauthenticated. */
  readonly actorId: string;
  readonly actorName: string;
  /** Source: `browser`, `token:<name>`, `console`, `agent` or `server`. */
  readonly door: string;
  /** Client address; empty for the server and the console. */
  readonly address: string;
  /** `<noun>.<verb>`, such as `node.edit`. */
  readonly action: string;
  /** `<kind>:<id>`, such as `node:abc`. */
  readonly target: string;
  /** Name of the target at that time. */
  readonly targetName: string;
  /** Previous values, without secrets; null if there were none. */
  readonly before: Json;
  readonly after: Json;
}

/** Result of verifying the audit log. */
export interface AuditVerdict {
  readonly ok: boolean;
  readonly entries: number;
  /** The last verified entry; empty if none. */
  readonly checkedTo: string;
  /** The first invalid entry and its error. */
  readonly fault: { readonly seq: string; readonly what: string } | null;
  /** Whether the log reaches the head recorded outside the database. */
  readonly headMatches: boolean;
}

const seq = z.string().regex(/^\d{1,18}$/);
const word = z.string().trim().max(256);

export const auditQuery = z.strictObject({
  /** Pagination cursor: `next` from the previous page. */
  before: seq.optional(),
  limit: z.number().int().min(1).max(200).default(50),
  /** Case-insensitive search in the actor, action, target and changes. */
  text: word.optional(),
  actorId: word.optional(),
  action: word.optional(),
  target: auditTargetRef.optional(),
});

export type AuditQuery = z.infer<typeof auditQuery>;

export interface AuditPage {
  readonly entries: readonly AuditRow[];
  /** Pass as `before` to get the next page; null on the last page. */
  readonly next: string | null;
}

import type { AlertSubject, Condition } from '@/common/alerting/alert';
import type { ExternalSource } from '@/common/alerting/problem-sources';
import type { Sql } from '@/server/db/database';

export interface ProblemContext {
  readonly sql: Sql;
  readonly nowMs: number;
  /** The server's public URL, for links. Empty if it is unknown. */
  readonly origin: string;
  /** The source's problems as of its last listing, by key. They survive a restart. */
  readonly known: ReadonlyMap<string, Condition>;
}

/** The good result that ended a problem. */
export type Recovery = Pick<Condition, 'text'> & Partial<Pick<Condition, 'sinceMs' | 'link'>>;

/** How a topic reports problems to alerting. It reads only the database, so any server can lead. */
export interface ProblemSource {
  readonly name: ExternalSource;
  /** The current problems. */
  list(context: ProblemContext): Promise<readonly Condition[]>;
  /**
   * Judges a problem that is no longer listed.
   * @returns undefined if it was removed or paused, or has expired, which is not a recovery
   */
  recovery(ended: Condition, context: ProblemContext): Promise<Recovery | undefined>;
  /** Everything that can fail, for the preview of a silence. */
  subjects?(sql: Sql): Promise<readonly AlertSubject[]>;
  /** Selects the new problems of checks that this topic has caused and is about to resolve. */
  expected?(checks: readonly Condition[], sql: Sql, nowMs: number): Promise<readonly Condition[]>;
}

/** A source's problems, and the recoveries of those that ended with a good result. */
export async function readSource(
  source: ProblemSource,
  context: ProblemContext,
): Promise<Condition[]> {
  const conditions = [...(await source.list(context))];
  const listed = new Set(conditions.map(({ key }) => key));
  for (const ended of context.known.values()) {
    const recovery = listed.has(ended.key) ? undefined : await source.recovery(ended, context);
    if (recovery === undefined) continue;
    const { order: _, ...subject } = ended;
    conditions.push({
      ...subject,
      severity: 'ok',
      isFlapping: false,
      sinceMs: context.nowMs,
      ...recovery,
    });
  }
  return conditions;
}

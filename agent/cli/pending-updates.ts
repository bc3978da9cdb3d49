import { z } from 'zod';
import { AppError } from '@/common/base/errors';
import type { RunCollector } from './run-collector';

const facts = z.object({
  updates: z
    .array(
      z.object({
        name: z.string(),
        installed: z.string(),
        candidate: z.string(),
        security: z.boolean(),
        held: z.boolean().optional(),
      }),
    )
    .optional(),
  truncated: z.boolean().optional(),
  incomplete: z.boolean().optional(),
  uncertainty: z.string().optional(),
  unclassified: z.array(z.string()).default([]),
  unmarked_origins: z.array(z.string()).default([]),
  left_out: z.array(z.string()).default([]),
});

export interface PendingUpdates {
  readonly updates: NonNullable<z.infer<typeof facts>['updates']>;
  /** Why the list may be incomplete. */
  readonly warnings: readonly string[];
  /** Why the package lists may not show all security updates. */
  readonly uncertainty: string | undefined;
  /** Repositories with pending updates that do not mark security updates. */
  readonly unclassified: readonly string[];
  /** The same for third-party apt origins. */
  readonly unmarkedOrigins: readonly string[];
}

/**
 * The updates that the agent reports to the server, read without a running agent.
 * @throws {AppError} CONFLICT if they are unknown
 */
export async function readPendingUpdates(collect: RunCollector): Promise<PendingUpdates> {
  const { data, reason, fix } = await collect('package_updates');
  const found = facts.safeParse(data?.facts).data;
  if (found?.updates === undefined) {
    const cause = found?.left_out.join('; ') || reason || 'unsupported package manager';
    throw new AppError('CONFLICT', `Cannot list updates: ${cause}. ${fix ?? ''}`.trim());
  }
  return {
    updates: found.updates,
    uncertainty: found.uncertainty,
    unclassified: found.unclassified,
    unmarkedOrigins: found.unmarked_origins,
    warnings: [
      ...(found.incomplete
        ? [`Some package lists are unreadable: ${found.left_out.join('; ')}`]
        : []),
      ...(found.truncated ? ['The list of updates exceeds the size limit.'] : []),
    ],
  };
}

import { z } from 'zod';
import { CHECK_STATES } from '@/common/base/check-state';
import type { CheckReport } from '@/common/monitoring/check-report';
import type { RoleDescriptor } from '@/common/monitoring/role';

export const HEALTH_TOPIC = 'health';

const CHECKS_MAX = 2_000;
const OUTPUT_LENGTH_MAX = 512;

export const healthRequest = z.object({ withChecks: z.boolean() });

export const nodeHealth = z.object({
  passingRoles: z.array(z.string().max(200)),
  checks: z
    .array(
      z.object({
        id: z.string().max(200),
        state: z.enum(CHECK_STATES),
        output: z.string().max(OUTPUT_LENGTH_MAX),
      }),
    )
    .max(CHECKS_MAX),
});

/** Role health and check results, which are too large for gossip metadata. */
export type NodeHealth = z.infer<typeof nodeHealth>;

export function describeHealth(
  roles: readonly RoleDescriptor[],
  checks: readonly CheckReport[],
): NodeHealth {
  return {
    passingRoles: roles.filter(({ health }) => health === 'passing').map(({ id }) => id),
    checks: checks
      .filter(({ applies }) => applies)
      .slice(0, CHECKS_MAX)
      .map(({ id, state, output }) => ({ id, state, output: output.slice(0, OUTPUT_LENGTH_MAX) })),
  };
}

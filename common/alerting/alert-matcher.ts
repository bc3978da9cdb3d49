import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { GROUP_SET_LIMITS } from '@/common/expression/group-set/group-set';
import { SEVERITIES, SUBJECT_KINDS } from './alert';

export const MATCHER_NODES_MAX = 500;

/** Pack-qualified names, or a wildcard for a whole pack. */
const packNames = (example: string, pack: string) =>
  z
    .array(
      z
        .string()
        .max(200)
        .regex(/^[\w-]+\.(\*|[\w.-]+)$/, `expected a ${example}, or ${pack}.*`),
    )
    .max(100)
    .default([]);

/** Selects alerts for routes and silences. Empty fields match everything. */
export const alertMatcher = z.strictObject({
  /** A group set expression over the node's groups: `web & !zone::lan`. */
  group: machineText(GROUP_SET_LIMITS.length).default(''),
  /** Match only these nodes. */
  nodeIds: z.array(machineText(64, 1)).max(MATCHER_NODES_MAX).default([]),
  /** Match nodes with one of these roles: `web.shop`, or `web.*` for a whole pack. */
  roles: packNames('role such as web.shop', 'web'),
  /** `linux.memory`, or all of a pack: `linux.*`. */
  checks: packNames('check such as linux.memory', 'linux'),
  /** Exact names of items of checks, such as `/data` or `cron.service`. */
  items: z.array(machineText(200, 1)).max(500).exactOptional(),
  kinds: z.array(z.enum(SUBJECT_KINDS)).max(SUBJECT_KINDS.length).default([]),
  severities: z.array(z.enum(SEVERITIES)).max(SEVERITIES.length).default([]),
});

export type AlertMatcher = z.infer<typeof alertMatcher>;

/** Whether the matcher matches all alerts. */
export function isEverything({ group, ...lists }: AlertMatcher): boolean {
  return group === '' && Object.values(lists).every(({ length }) => length === 0);
}

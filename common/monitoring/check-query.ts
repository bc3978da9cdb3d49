import { z } from 'zod';
import { CHECK_STATES } from '@/common/base/check-state';
import { machineText } from '@/common/base/machine-text';
import { nodeRefOrEmpty } from '@/common/base/node-ref';
import { GROUP_SET_LIMITS } from '@/common/expression/group-set/group-set';

export const CHECK_SORTS = ['worst', 'since', 'check', 'node'] as const;
export type CheckSort = (typeof CHECK_SORTS)[number];

/** Dimensions for aggregating checks. */
export const CHECK_GROUPINGS = ['check', 'node', 'group', 'pack'] as const;
export type CheckGrouping = (typeof CHECK_GROUPINGS)[number];

/** Maximum rows when grouping by node. The worst are kept. */
export const CHECK_NODES_MAX = 100;

/** Whether to include checks of stale nodes. */
export const STALE_FILTERS = ['any', 'only', 'none'] as const;

/** Selects checks. */
export const checkFilter = z.strictObject({
  /** A group set expression; empty for every node. */
  group: machineText(GROUP_SET_LIMITS.length).default(''),
  pack: machineText(64).optional(),
  /** `linux.memory` */
  check: machineText(200).optional(),
  nodeId: nodeRefOrEmpty.optional(),
  /** Case-insensitive search in the check ID, node name, host name and problem output. */
  query: machineText(128).default(''),
  silent: z.enum(STALE_FILTERS).default('any'),
  /** Include checks that do not apply to their node. */
  all: z.boolean().default(false),
});

export type CheckFilter = z.infer<typeof checkFilter>;

/** Check list filters and sort order, mirrored in the page URL. */
export const checkQuery = z.strictObject({
  ...checkFilter.shape,
  /** Empty matches all states. */
  states: z.array(z.enum(CHECK_STATES)).max(CHECK_STATES.length).default([]),
  sort: z.enum(CHECK_SORTS).default('worst'),
  /** Pagination cursor: `next` from the previous page. */
  after: machineText(1_024).optional(),
  limit: z.number().int().min(1).max(200).default(100),
});

export type CheckQuery = z.infer<typeof checkQuery>;

import { z } from 'zod';
import { HEALTH_LABELS } from '@/common/base/health';
import { machineText } from '@/common/base/machine-text';
import { nodeRef } from '@/common/base/node-ref';
import { GROUP_SET_LIMITS } from '@/common/expression/group-set/group-set';
import { NODE_SORTS, NODE_STATUSES, OVERVIEW_SORTS } from './node';

/** Node list filters and sort order, mirrored in the page URL. */
export const nodeQuery = z.strictObject({
  /** Case-insensitive search in the name, host name, OS and groups. */
  query: machineText(128).default(''),
  /** A group set expression: `debian & !db`. */
  group: machineText(GROUP_SET_LIMITS.length, 1).optional(),
  state: z.enum(NODE_STATUSES).optional(),
  /** A handling, or a health state without one. */
  health: z.enum(HEALTH_LABELS).optional(),
  /** Only these nodes. */
  ids: z.array(nodeRef).max(200).optional(),
  /** Omit SNMP devices. */
  agentsOnly: z.boolean().optional(),
  sort: z.enum(NODE_SORTS).default('name'),
  descending: z.boolean().default(false),
  /** 0-based. */
  page: z.number().int().min(0).max(100_000).default(0),
  pageSize: z.number().int().min(1).max(200).default(50),
});

export type NodeQuery = z.infer<typeof nodeQuery>;

/**
 * Selects what an overview lists. Its totals do not depend on it. Unknown fields are ignored, as
 * released versions ignore any input.
 */
export const overviewQuery = z.object({
  /** Default: all nodes up to 500, and 200 of a larger fleet. */
  limit: z.number().int().min(1).max(200).optional(),
  /** Selects the first by name, the least healthy or the highest values. Default: `health`. */
  sort: z.enum(OVERVIEW_SORTS).optional(),
  /**
   * What `attention` lists. `unhandled`, the default: problems of every source that are neither
   * acknowledged nor suppressed. `nodes`: problems of nodes and their checks, also handled ones.
   */
  attention: z.enum(['unhandled', 'nodes']).optional(),
});

export type OverviewQuery = z.infer<typeof overviewQuery>;

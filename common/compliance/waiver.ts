import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import { moment } from '@/common/base/moment';
import { nodeRefOrEmpty } from '@/common/base/node-ref';

/** Limits a waiver to a year, so that its reason is reviewed. */
export const WAIVER_MS_MAX = 366 * 86_400_000;

/**
 * Applies separately to one node's waivers and to fleet and group waivers. Together they fit in one
 * agent frame.
 */
export const WAIVERS_MAX = 250;

/** A waiver needs a reason, an owner and an expiry. */
export const waiverEdit = z.strictObject({
  rules: machineText(200, 1),
  /** Empty for all rules in the file. */
  rule: machineText(200).default(''),
  /** Empty for all nodes. */
  nodeId: nodeRefOrEmpty.default(''),
  /** Applies to members of this group; empty for all nodes. */
  group: machineText(128).default(''),
  reason: machineText(1_000, 3),
  owner: machineText(200, 1),
  expiresMs: moment,
});

export type WaiverEdit = z.infer<typeof waiverEdit>;

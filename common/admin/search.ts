import { z } from 'zod';
import { machineText } from '@/common/base/machine-text';
import type { NodeSigns } from '@/common/fleet/node';

const DEFAULT_KINDS = ['node', 'check', 'group', 'role', 'pack'] as const;

/** Resource kinds covered by fleet-wide search. */
export const SEARCH_KINDS = [
  ...DEFAULT_KINDS,
  'monitor',
  'alert',
  'metric-rule',
  'compliance-rule',
] as const;
export type SearchKind = (typeof SEARCH_KINDS)[number];

export const searchQuery = z.strictObject({
  /** Fuzzy name search: letters match in order with gaps, and words in any order. */
  query: machineText(128),
  /** The kinds to search. */
  kinds: z
    .array(z.enum(SEARCH_KINDS))
    .max(SEARCH_KINDS.length)
    .default([...DEFAULT_KINDS]),
  /** Maximum results per kind. */
  limit: z.number().int().min(1).max(20).default(6),
});

export type SearchQuery = z.infer<typeof searchQuery>;

export interface SearchHit {
  readonly kind: SearchKind;
  /** The ID or name. For a compliance rule, its file and name, separated by a space. */
  readonly key: string;
  readonly label: string;
  /** A host name or check summary; may be empty. */
  readonly note: string;
  /** How many nodes have it; null if that does not apply. */
  readonly nodeCount: number | null;
  /** Status fields, for nodes only. */
  readonly signs: NodeSigns | null;
}

import { z } from 'zod';
import { machineText } from '@/common/base/text';
import type { NodeSigns } from '@/common/fleet/node';

/** What can be looked for by name over the whole fleet. */
export const SEARCH_KINDS = ['node', 'check', 'group', 'role', 'pack'] as const;
export type SearchKind = (typeof SEARCH_KINDS)[number];

export const searchQuery = z.strictObject({
  /** Letters of a name in their order, gaps allowed; several words in any order. */
  query: machineText(128),
  /** Of each kind. */
  limit: z.number().int().min(1).max(20).default(6),
});

export type SearchQuery = z.infer<typeof searchQuery>;

export interface SearchHit {
  readonly kind: SearchKind;
  /** The ID of a node, or the name of any other result. */
  readonly key: string;
  readonly label: string;
  /** A host name or check summary; may be empty. */
  readonly note: string;
  /** How many nodes have it; null for a node. */
  readonly nodeCount: number | null;
  /** Status fields, for nodes only. */
  readonly signs: NodeSigns | null;
}

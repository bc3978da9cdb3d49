// Schemas for procedure inputs that name a node. The procedure receives its ID: see
// server/platform/trpc/node-refs.ts.

import { z } from 'zod';
import { machineText } from './machine-text';

export const NODE_REF_LENGTH_MAX = 255;

export interface NodeRefRule {
  /** Only text with this prefix names a node. */
  readonly prefix?: string;
  /** The ID of a sample source, such as `monitors`, takes precedence over a node's name. */
  readonly prefersSource?: boolean;
  /** An unknown name of at most this length reaches the procedure, which must warn about it. */
  readonly unknownLengthMax?: number;
}

export const nodeRefRules = new Map<z.ZodType, NodeRefRule>();

function declared<Schema extends z.ZodType>(
  schema: Schema,
  description: string,
  rule: NodeRefRule = {},
): Schema {
  // A copy, because `machineText` shares its schemas.
  const copy = schema.describe(description);
  nodeRefRules.set(copy, rule);
  return copy;
}

const text = machineText(NODE_REF_LENGTH_MAX, 1);
const textOrEmpty = machineText(NODE_REF_LENGTH_MAX);
const SOURCE_HELP = 'A node ID or name, or the ID of another sample source.';

export const nodeRef = declared(text, 'A node ID or name.');
export const nodeRefOrEmpty = declared(textOrEmpty, 'A node ID or name; empty for all nodes.');
export const sourceRef = declared(text, SOURCE_HELP, { prefersSource: true });
export const sourceRefOrEmpty = declared(textOrEmpty, SOURCE_HELP, { prefersSource: true });

/** Agents reject a matcher with a longer entry. */
export const matcherNodeRef = declared(text, 'A node ID or name. An unknown one is a warning.', {
  unknownLengthMax: 64,
});

export const auditTargetRef = declared(
  z.string().trim().max(256),
  'Such as route:ID, node:ID or node:NAME.',
  { prefix: 'node:' },
);

/** The reason code for a name that several nodes have. */
export const AMBIGUOUS_NODE = 'ambiguous-node';

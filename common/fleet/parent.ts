import { z } from 'zod';

const PARENTS_MAX = 16;
/** Per request, so that it fits the request size limit. */
export const CHILDREN_MAX = 1_000;

/** Names a node, by ID or name, or a monitor: `node:gw-1`, `monitor:router`. */
export const parentRef = z
  .string('expected node:NAME or monitor:NAME')
  .trim()
  .regex(
    /^(?:node:[^\p{Cc}\p{Cs}]{1,255}|monitor:[a-z0-9][a-z0-9-]{0,63})$/u,
    'expected node:NAME or monitor:NAME, such as monitor:router',
  );

export const parentRefs = z
  .array(parentRef, 'expected a list, such as [monitor:router]')
  .max(PARENTS_MAX, `expected at most ${PARENTS_MAX} parents`);

export const parentEdit = z.strictObject({
  /** The nodes and monitors to change, each as `node:NAME`, `node:ID` or `monitor:NAME`. */
  children: z
    .array(parentRef)
    .min(1)
    .max(CHILDREN_MAX, `expected at most ${CHILDREN_MAX} children at once`),
  /** Replaces their parents. An empty list removes them. */
  parents: parentRefs,
});
export type ParentEdit = z.output<typeof parentEdit>;

/** A node or monitor, as a parent or a child. */
export interface Relative {
  /** `node:<id>` or `monitor:<name>`; as it was written if it is missing. */
  readonly ref: string;
  /** The node's name or the monitor's title. */
  readonly name: string;
  /** It was removed or renamed. A missing parent counts as working. */
  readonly isMissing?: boolean;
}

export interface ChildRow extends Relative {
  readonly parents: readonly Relative[];
}

export interface Relatives {
  readonly parents: readonly Relative[];
  readonly children: readonly Relative[];
}

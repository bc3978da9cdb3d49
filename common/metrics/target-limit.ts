/** Maximum targets per multi-node chart. In its own module so that pages need not load schemas. */
export const TARGETS_MAX = 8;

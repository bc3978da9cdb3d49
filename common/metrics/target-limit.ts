/** Targets that one chart of many nodes has at most. Alone here, so that pages load no schemas for it. */
export const TARGETS_MAX = 8;

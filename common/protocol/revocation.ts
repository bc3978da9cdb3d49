/** Starts the message that rejects a revoked node. Agents match it, so it must not change. */
export const REVOKED = 'This node was revoked';

/** Maximum calls per batched request, enforced by the server. */
export const CALL_BATCH_MAX = 32;

/** Thrown when a pack reads a secret that the node may not use for its current target. */
export class WithheldSecret extends Error {}

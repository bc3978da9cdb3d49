/** The IANA interface types of Ethernet, Fibre Channel and link aggregation. */
export const LINK_TYPES: ReadonlySet<number> = new Set([6, 56, 62, 69, 117, 161]);

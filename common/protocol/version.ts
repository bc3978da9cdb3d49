/**
 * The version of what agent and server say to each other. Raised when an older side could
 * misunderstand; a server speaks every version from `PROTOCOL_MIN` to `PROTOCOL`.
 * 2: the server proves itself first, proofs are bound to the TLS connection, tickets.
 * 3: reports carry checks, groups and packs; the server asks questions.
 * 4: agents tell people of alerts while the server is away, and it learns what they told.
 * 5: the server hands out packs, and learns what agents run of them.
 * 6: agents that gossip with nobody say so.
 * 7: the server tells of the kill switch and of waivers.
 * 8: an agent follows all of its orders by one subscription.
 * 9: rules have titles.
 */
export const PROTOCOL = 9;
export const PROTOCOL_MIN = 2;
/**
 * The version in an agent's challenge request. A server rejects versions above its own, so this is
 * the oldest server that the agent works with. The session uses the highest common version.
 */
export const CHALLENGE_PROTOCOL = 8;

export function supportsProtocol(version: number): boolean {
  return version >= PROTOCOL_MIN && version <= PROTOCOL;
}

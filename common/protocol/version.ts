/**
 * The agent protocol version, raised when an older peer could misread a message. A server supports
 * `PROTOCOL_MIN` to `PROTOCOL`.
 * - 2: the server authenticates first; TLS channel binding; tickets.
 * - 3: checks, groups and packs in reports; server requests.
 * - 4: fallback alerting.
 * - 5: pack deployment.
 * - 6: standalone agents identify themselves.
 * - 7: kill switch and waivers.
 * - 8: one subscription for all pushed configuration.
 * - 9: rule titles.
 * - 10: the agent's commit and capabilities; pack warnings.
 * - 11: larger facts; check items.
 * - 12: convergence in the pack status; the secrets that rules need; mapping parameters;
 *   the paths that generators write.
 * - 13: check traits and reason codes; detected services and their endpoints.
 * - 14: the account inventory.
 * - 15: the safe requests of services; the causes of unknown access; dependent rules; reboots.
 */
export const PROTOCOL = 15;
export const PROTOCOL_MIN = 2;
/**
 * The version in an agent's challenge request. A server rejects versions above its own, so this is
 * the oldest server that the agent works with. The session uses the highest common version.
 */
export const CHALLENGE_PROTOCOL = 8;

export function supportsProtocol(version: number): boolean {
  return version >= PROTOCOL_MIN && version <= PROTOCOL;
}

/** The first version with the items of checks. */
export const ITEMS_PROTOCOL = 11;

/** The first version with outstanding steps in the pack status. */
export const CONVERGENCE_PROTOCOL = 12;

/** The first version with check traits, reason codes and detected services. */
export const SERVICES_PROTOCOL = 13;

/** The first version with the account inventory. */
export const ACCOUNTS_PROTOCOL = 14;

/** The first version with the safe requests of services. */
export const SERVICE_PROBES_PROTOCOL = 15;

/** The first version with the event `host-rebooted`. */
export const REBOOTS_PROTOCOL = 15;

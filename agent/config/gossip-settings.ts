import { isIP } from 'node:net';
import { z } from 'zod';
import { DAY_MS, HOUR_MS } from '@/common/base/duration';
import { duration, oneOf, setting, yesOrNo } from './setting-schemas';
import { parseSocketAddress, type SocketAddress } from './socket-address';

const SEEDS_MAX = 64;

const PROFILES = ['lan', 'wan', 'local'] as const;
const RELAY_PREFERENCES = ['auto', 'always', 'never'] as const;

export type GossipProfile = (typeof PROFILES)[number];
export type RelayPreference = (typeof RELAY_PREFERENCES)[number];

const ownAddress = setting(
  'a local address with an optional port, such as 192.0.2.7, 0.0.0.0:6768 or [2001:db8::7]:6768',
  (value) => {
    const address = typeof value === 'string' ? parseSocketAddress(value) : undefined;
    return address === undefined || isIP(address.host) === 0 ? undefined : address;
  },
);

const shownAddress = setting(
  'a reachable address with an optional port, such as 192.0.2.7 or [2001:db8::7]:6768',
  (value) => {
    const address = typeof value === 'string' ? parseSocketAddress(value) : undefined;
    const isReachable = address !== undefined && isIP(address.host) !== 0;
    return isReachable && !isUnspecified(address.host) ? address : undefined;
  },
);

/** A list in a file; comma-separated in flags and the environment. */
const seeds = setting(
  `at most ${SEEDS_MAX} addresses or names with an optional port, such as 192.0.2.7 or db-1.example.org:6768`,
  (value) => {
    const words = typeof value === 'string' ? value.split(',').map((word) => word.trim()) : value;
    if (words === null || value === '') return [];
    if (!Array.isArray(words) || words.length > SEEDS_MAX) return undefined;
    const isSeed = (word: unknown): word is string =>
      typeof word === 'string' && parseSocketAddress(word) !== undefined;
    return words.every(isSeed) ? [...new Set(words)] : undefined;
  },
);

/** Gossip settings. Each is optional. */
export const gossipSettings = z.strictObject({
  enabled: yesOrNo.optional().describe('Enable gossip. Default: true.'),
  listen: ownAddress
    .optional()
    .describe(
      'UDP and TCP listen address. Default: port 6768 on all addresses with a zone key, otherwise on 127.0.0.1.',
    ),
  advertise: shownAddress
    .optional()
    .describe('Address advertised to other members, for example behind NAT.'),
  seeds: seeds.optional().describe('Members to join at startup, by address or name.'),
  detect: yesOrNo
    .optional()
    .describe('Discover members on the local network until one is joined. Default: false.'),
  profile: oneOf(PROFILES)
    .optional()
    .describe('Timing profile: lan, wan (slow links) or local (one host).'),
  relay: oneOf(RELAY_PREFERENCES)
    .optional()
    .describe('Act as a zone relay: auto (default), always or never.'),
  forgetAfter: duration({ minMs: HOUR_MS, maxMs: 365 * DAY_MS })
    .optional()
    .describe('Retention of dead members. Default: 72h.'),
});

type GossipSettings = z.infer<typeof gossipSettings>;

/** The resolved gossip settings. */
export interface ResolvedGossipSettings {
  readonly isEnabled: boolean;
  /** Null if unset. The default then depends on whether the zone has a key. */
  readonly listen: SocketAddress | null;
  readonly advertise: SocketAddress | null;
  /** `host` or `host:port`, as they were written. */
  readonly seeds: readonly string[];
  /** While isolated, search the local network for a member to join. */
  readonly isDetecting: boolean;
  readonly profile: GossipProfile;
  readonly relay: RelayPreference;
  readonly forgetAfterMs: number;
}

/** @param layers highest precedence first, defaults last */
export function resolveGossip(
  layers: readonly (GossipSettings | undefined)[],
): ResolvedGossipSettings {
  const first = <Value>(pick: (layer: GossipSettings) => Value | undefined): Value | undefined =>
    layers
      .map((layer) => (layer === undefined ? undefined : pick(layer)))
      .find((value) => value !== undefined);
  return {
    isEnabled: first(({ enabled }) => enabled) ?? true,
    listen: first(({ listen }) => listen) ?? null,
    advertise: first(({ advertise }) => advertise) ?? null,
    seeds: first((layer) => layer.seeds) ?? [],
    isDetecting: first(({ detect }) => detect) ?? false,
    profile: first(({ profile }) => profile) ?? 'lan',
    relay: first(({ relay }) => relay) ?? 'auto',
    forgetAfterMs: first(({ forgetAfter }) => forgetAfter) ?? 72 * HOUR_MS,
  };
}

function isUnspecified(host: string): boolean {
  return /^(0\.0\.0\.0|[0:]+)$/.test(host);
}

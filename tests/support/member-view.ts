import { NO_CHECKS } from '@/common/base/check-counts';
import type { MemberMetadata, MemberView } from '@/common/fleet/member';

const LETTERS = 'abcdefghijklmnopqrstuvwxyz234567';

/** A 26-character ID that encodes the number. */
export function memberIdOf(number: number): string {
  let text = '';
  for (let rest = number; text.length < 26; rest = Math.floor(rest / 32))
    text += LETTERS[rest % 32];
  return text;
}

function cardOf(number: number, own: Partial<MemberMetadata> = {}): MemberMetadata {
  return {
    id: memberIdOf(number),
    incarnation: 3,
    bootEpochMs: Date.UTC(2026, 0, 1),
    name: `web-${number}`,
    hostname: `web-${number}.example.org`,
    addresses: [`192.0.2.${number % 250}:6768`],
    zone: 'default',
    groups: ['linux', 'web'],
    groupsLeftOut: 0,
    isRelay: false,
    canRelay: true,
    reachesServer: false,
    teller: 'none',
    roles: [],
    checks: NO_CHECKS,
    agentVersion: '0.1.0',
    protocol: [1, 1],
    ...own,
  };
}

/** A member view. Default: alive for an hour, with a 2 ms round trip. */
export function viewOf(
  number: number,
  own: Partial<Omit<MemberView, 'metadata'>> & { readonly metadata?: Partial<MemberMetadata> } = {},
): MemberView {
  const { metadata, ...rest } = own;
  return {
    metadata: cardOf(number, metadata),
    card: cardOf(number, metadata),
    state: 'alive',
    sinceMs: Date.UTC(2026, 0, 1, 11),
    accusations: [],
    heardMs: Date.UTC(2026, 0, 1, 12),
    roundTripMs: 2,
    ...rest,
  };
}

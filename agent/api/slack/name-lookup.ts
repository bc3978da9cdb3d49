import { parseSocketAddress } from '@/agent/config/socket-address';
import type { MemberView } from '@/common/fleet/member';

const FORM = /^(.+)\.(group|name)(?:\.(.+))?\.opsbro\.?$/i;

export interface NamedMember {
  readonly name: string;
  /** Without a port. */
  readonly address: string;
}

/**
 * Resolves `redis.group.paris.opsbro` or `web-1.name.opsbro` to live members, in all zones unless
 * one is named.
 * @returns undefined for other names
 */
export function membersNamed(
  question: string,
  members: readonly Pick<MemberView, 'metadata' | 'state'>[],
): readonly NamedMember[] | undefined {
  const [, asked = '', kind = '', zone] = FORM.exec(question.trim().toLowerCase()) ?? [];
  if (kind === '') return undefined;
  return members
    .filter(({ state }) => state === 'alive' || state === 'suspect')
    .map(({ metadata }) => metadata)
    .filter((metadata) => zone === undefined || metadata.zone === zone)
    .filter((metadata) => {
      const names =
        kind === 'group' ? metadata.groups : [metadata.name, metadata.hostname, metadata.id];
      return names.some((name) => name.toLowerCase() === asked);
    })
    .map(({ name, addresses: [first = ''] }) => {
      return { name, address: parseSocketAddress(first)?.host ?? first };
    });
}

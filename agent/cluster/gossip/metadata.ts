import type { MemberMetadata } from '@/common/fleet/member';
import type { AnnouncedService } from '@/common/fleet/service-members';
import { ByteWriter } from './codec/byte-writer';
import { writeService } from './codec/service-codec';
import type { MetadataFacts } from './gossip-deps';

/** The lowest and highest supported gossip protocol versions. */
const PROTOCOL: readonly [number, number] = [1, 1];

const GROUPS_MAX = 256;
const GROUP_LENGTH_MAX = 128;
const ROLES_MAX = 64;
/**
 * The share of `METADATA_BYTES_MAX` that leaves room for names, addresses, counts, signature and
 * roles.
 */
const GROUP_BYTES_MAX = 4_096;
const ROLE_BYTES_MAX = 2_048;

/** @returns this member's metadata, with as many groups and roles as fit */
export function createMetadata(
  facts: MetadataFacts,
  id: string,
  incarnation: number,
  bootEpochMs: number,
): MemberMetadata {
  const groups = fitting(facts.groups, GROUPS_MAX, GROUP_BYTES_MAX);
  const roles = fitting(facts.roles, ROLES_MAX, ROLE_BYTES_MAX);
  const usedBytes = [...groups, ...roles].reduce(
    (sum, name) => sum + Buffer.byteLength(name) + 2,
    0,
  );
  const bytesLeft = GROUP_BYTES_MAX + ROLE_BYTES_MAX - usedBytes;
  return {
    ...facts,
    ...(facts.services && { services: fittingServices(facts.services, bytesLeft) }),
    id,
    incarnation,
    bootEpochMs,
    groups,
    groupsLeftOut: facts.groups.length - groups.length,
    roles,
    protocol: [...PROTOCOL],
  };
}

function fitting(names: readonly string[], countMax: number, bytesMax: number): string[] {
  let bytesLeft = bytesMax;
  const selected: string[] = [];
  for (const name of names) {
    const sizeBytes = Buffer.byteLength(name) + 2;
    const isTooLong = name.length === 0 || name.length > GROUP_LENGTH_MAX;
    if (isTooLong || sizeBytes > bytesLeft || selected.length === countMax) continue;
    bytesLeft -= sizeBytes;
    selected.push(name);
  }
  return selected;
}

/** Services use the space that groups and roles leave. */
function fittingServices(all: readonly AnnouncedService[], bytesMax: number): AnnouncedService[] {
  let bytesLeft = bytesMax;
  return all.slice(0, ROLES_MAX).filter((service) => {
    const out = new ByteWriter();
    writeService(out, service);
    const sizeBytes = out.done().length;
    if (sizeBytes > bytesLeft || service.id.length > 200) return false;
    bytesLeft -= sizeBytes;
    return true;
  });
}

/** Whether the member shares a protocol version with this agent. */
export function isProtocolCompatible(metadata: MemberMetadata): boolean {
  return metadata.protocol[0] <= PROTOCOL[1] && metadata.protocol[1] >= PROTOCOL[0];
}

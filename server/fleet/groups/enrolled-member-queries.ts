import { z } from 'zod';
import type { EnrolledMember } from '@/common/protocol/enrolled-members';
import type { Sql } from '@/server/db/database';
import { ZONE_OF_NODE } from '@/server/db/node-sql';
import { HAS_AGENT } from '../nodes/status-sql';

interface Row {
  readonly id: string;
  readonly name: string;
  readonly zone: string;
  readonly groups: readonly string[];
  readonly memberOf: readonly string[];
  readonly lastGossipAddresses: readonly string[];
  readonly lastAddress: string;
  readonly addresses: readonly string[];
}

const ipAddress = z.union([z.ipv4(), z.ipv6()]);
/** These would stand for the host that reads the list, or for any host. */
const NOT_A_HOST = new Set(['127.0.0.1', '::1', '0.0.0.0', '::']);

/** The members of each group, by ID. A quarantined node stays, because its original still runs. */
export async function listEnrolledMembers(
  sql: Sql,
): Promise<ReadonlyMap<string, readonly EnrolledMember[]>> {
  const { rows } = await sql.query<Row>(
    `SELECT id, name, ${ZONE_OF_NODE} AS zone, groups, "memberOf", "lastGossipAddresses",
       "lastAddress", addresses
     FROM "Node" WHERE admission IN ('active', 'quarantined') AND ${HAS_AGENT}
     ORDER BY id COLLATE "C"`,
  );
  const byGroup = new Map<string, EnrolledMember[]>();
  for (const row of rows) {
    const addresses = addressesOf(row);
    if (addresses.length === 0) continue;
    // A host chooses its own name, which must not add a line or a statement to an access list.
    const name = row.name.replace(/[^\p{L}\p{N}_.-]/gu, '-');
    for (const group of new Set([...row.groups, ...row.memberOf])) {
      const members = byGroup.get(group) ?? [];
      const isAssigned = row.groups.includes(group);
      members.push({ id: row.id, name, zone: row.zone, addresses, isAssigned });
      byGroup.set(group, members);
    }
  }
  return byGroup;
}

/** Those that it gossips on. Otherwise its own, preferably the one that the server sees. */
function addressesOf({ lastGossipAddresses, lastAddress, addresses }: Row): string[] {
  const isValid = (address: string): boolean => ipAddress.safeParse(address).success;
  const isUsable = (address: string): boolean => isValid(address) && !NOT_A_HOST.has(address);
  const gossiped = lastGossipAddresses
    .map((socket) => socket.replace(/:\d+$/, '').replace(/^\[|\]$/g, ''))
    .filter(isUsable);
  if (gossiped.length > 0) return [...new Set(gossiped)];
  const own = addresses.filter(isUsable);
  const address = own.includes(lastAddress) ? lastAddress : (own[0] ?? lastAddress);
  return isValid(address) ? [address] : [];
}

import { ZoneTree } from '@/common/fleet/zone-tree';
import type { Sql } from '@/server/db/database';
import type { AuditAuthor } from '@/server/platform/audit/audit-change';
import type { AuditService } from '@/server/platform/audit/audit-service';
import { issuedKey } from './issued-key-store';
import type { ZoneKeys } from './zone-keys';
import {
  dropKeys,
  findKeyHolder,
  type Holder,
  listKeys,
  listZones,
  lockZones,
  type StoredKey,
} from './zone-store';

export interface RevokeKeysDeps {
  readonly audit: AuditService;
  readonly zoneKeys: ZoneKeys;
}

/**
 * Starts rotating every key that a node to be revoked holds: those of its zone, child zones and
 * former zones. It receives no new key. A running rotation restarts, because the node may have that
 * key already.
 */
export async function rotateKeysOf(
  sql: Sql,
  { audit, zoneKeys }: RevokeKeysDeps,
  node: { readonly id: string; readonly by: AuditAuthor; readonly nowMs: number },
): Promise<void> {
  await lockZones(sql);
  const rows = await findKeyHolder(sql, node.id);
  const [zones, keys] = [await listZones(sql), await listKeys(sql)];
  const tree = new ZoneTree(zones);
  for (const name of rows.flatMap((holder) => zonesVisibleTo(holder, tree, keys))) {
    const own = keys.filter(({ zone }) => zone === name);
    // Skip zones without keys. Keys that this server cannot derive are reported on the zone.
    if (own.length === 0 || zoneKeys.faultOf(own) !== '') continue;
    await dropKeys(sql, name, 'installed');
    const key = await zoneKeys.install(sql, name, node.nowMs);
    await audit.record(sql, {
      by: node.by,
      action: 'zone.key-rotate',
      target: `zone:${name}`,
      targetName: name,
      after: { key },
    });
  }
}

function zonesVisibleTo(
  { zone, given }: Holder,
  tree: ZoneTree,
  keys: readonly StoredKey[],
): readonly string[] {
  // A `leaving` key no longer encrypts and is already being retired.
  const known = keys.filter((key) => key.step !== 'leaving' && given.includes(issuedKey(key)));
  return [...new Set([zone, ...tree.childrenOf(zone), ...known.map((key) => key.zone)])];
}

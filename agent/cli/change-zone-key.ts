import { readKeyFile, writeKeyFile } from '@/agent/cluster/transport/key-file';
import type { KeyEntry } from '@/agent/cluster/transport/keyring';
import { type InstalledKey, type ZoneCommandContext, zoneKeyLocation } from './install-zone-key';
import type { Output } from './output';

/**
 * Performs one step of zone key rotation on this node and makes the running agent reload its keys.
 */
export async function changeZoneKey(
  given: ZoneCommandContext,
  change: (entries: readonly KeyEntry[], zone: string) => readonly KeyEntry[],
): Promise<InstalledKey> {
  const { client, dataDirectory, file, zone } = await zoneKeyLocation(given);
  const keys = readKeyFile(dataDirectory, zone);
  writeKeyFile(dataDirectory, zone, { ...keys, entries: change(keys.entries, zone) });
  await client?.reloadZoneKey(zone);
  return { zone, file, applied: client !== undefined };
}

/** @param next the step to run once every node of the zone has completed this one */
export function printStep(out: Output, { file, zone, applied }: InstalledKey, next: string): void {
  out.line(`Wrote ${file}.`);
  out.line(
    applied
      ? 'Applied to the running agent.'
      : 'The agent is not running. The change applies at its next start.',
  );
  out.line(`After this step on all nodes in zone ${zone}: ${next}`);
}

import { readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { checkKey } from '@/common/alerting/check-subjects';
import type { Sql } from '@/server/db/database';

const DISK_CHECK = 'linux.disks';

/**
 * The key under which the agent of this host alerts on the file system of a directory.
 * @returns undefined unless exactly one node runs on this host
 */
export async function findOwnDiskKey(sql: Sql, directory: string): Promise<string | undefined> {
  const machineId = readId('/etc/machine-id');
  const bootId = readId('/proc/sys/kernel/random/boot_id');
  if (bootId === '') return undefined;
  // A container shares the boot ID of its host, but neither its machine ID nor its paths.
  const { rows } = await sql.query<{ id: string }>(
    `SELECT id FROM "Node" WHERE "machineId" = $1 AND "bootId" = $2 AND admission = 'active' LIMIT 2`,
    [machineId, bootId],
  );
  const [node, other] = rows;
  if (node === undefined || other !== undefined) return undefined;
  return checkKey(node.id, DISK_CHECK, mountPointOf(directory));
}

function readId(path: string): string {
  try {
    return readFileSync(path, 'utf8').trim();
  } catch {
    return '';
  }
}

/** The mount table would name the bind mounts of the service's sandbox instead. */
function mountPointOf(directory: string): string {
  let path = realpathSync(directory);
  const { dev } = statSync(path);
  while (path !== dirname(path) && statSync(dirname(path)).dev === dev) path = dirname(path);
  return path;
}

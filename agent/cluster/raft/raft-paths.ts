import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { zoneName } from '@/common/fleet/member';

const EXTENSION = '.log';

export function raftLogPath(dataDirectory: string, zone: string): string {
  return join(dataDirectory, 'raft', `${zone}${EXTENSION}`);
}

/**
 * The zones of which this node has a Raft log.
 * @throws the system error if the directory is unreadable
 */
export function zonesWithRaftLog(dataDirectory: string): string[] {
  const directory = join(dataDirectory, 'raft');
  return (existsSync(directory) ? readdirSync(directory) : [])
    .filter((name) => name.endsWith(EXTENSION))
    .flatMap((name) => zoneName.safeParse(name.slice(0, -EXTENSION.length)).data ?? [])
    .sort();
}

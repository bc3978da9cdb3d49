import { join } from 'node:path';
import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import { GroupStore } from './group-store';
import { NodeGroups } from './node-groups';

export interface OpenNodeGroups {
  readonly clock: Clock;
  readonly log: Log;
  readonly dataDirectory: string;
}

/** Restores this node's groups from the last run. */
export function openNodeGroups({ clock, log, dataDirectory }: OpenNodeGroups): NodeGroups {
  const own = log.part('groups');
  const store = new GroupStore(join(dataDirectory, 'groups.json'), own);
  return new NodeGroups({ clock, log: own, store });
}

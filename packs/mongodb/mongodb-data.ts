import { z } from 'zod';
import type { CollectContext } from '@/agent/collectors/define-collector';
import { findingOf } from '@/agent/collectors/findings';
import { percentOf } from '@/agent/collectors/percent-of';

const serverSchema = z.object({
  version: z.string(),
  uptime: z.number(),
  connections: z.object({ current: z.number(), available: z.number() }),
  opcounters: z.record(z.string(), z.unknown()),
  globalLock: z.object({ currentQueue: z.object({ total: z.number() }) }).optional(),
  wiredTiger: z
    .object({
      cache: z.object({
        'bytes currently in the cache': z.number(),
        'maximum bytes configured': z.number(),
      }),
    })
    .optional(),
});

/** @param response of serverStatus */
export function serverData(response: unknown, rate: CollectContext['rate']) {
  const { version, uptime, connections, opcounters, globalLock, wiredTiger } =
    serverSchema.parse(response);
  const limit = connections.current + connections.available;
  const operations = Object.entries(opcounters).flatMap(([name, count]) => {
    const perSecond = typeof count === 'number' ? rate(name, count) : undefined;
    return perSecond === undefined ? [] : [[name, perSecond] as const];
  });
  return {
    version,
    uptime,
    connections: connections.current,
    max_connections: limit,
    connections_percent: percentOf(connections.current, limit),
    operations: Object.fromEntries(operations),
    queued_operations: globalLock?.currentQueue.total,
    cache_percent: percentOf(
      wiredTiger?.cache['bytes currently in the cache'],
      wiredTiger?.cache['maximum bytes configured'],
    ),
  };
}

const replicaSchema = z.object({
  members: z.array(
    z.object({
      name: z.string(),
      stateStr: z.string(),
      self: z.boolean().optional(),
      optimeDate: z.date().optional(),
    }),
  ),
});

/** @param response of replSetGetStatus */
export function replicaData(response: unknown) {
  const { members } = replicaSchema.parse(response);
  const own = members.find(({ self }) => self);
  const primary = members.find(({ stateStr }) => stateStr === 'PRIMARY');
  const unhealthy = members.filter(
    ({ stateStr }) => !['PRIMARY', 'SECONDARY', 'ARBITER'].includes(stateStr),
  );
  const failures = unhealthy
    .filter(({ self }) => self)
    .map(({ stateStr }) => `this member is ${stateStr}`);
  if (primary === undefined) failures.push('the replica set has no primary');
  return {
    replica_state: own?.stateStr,
    replica_members: [
      findingOf('replica set', `this member is ${own?.stateStr}`, { failures }),
      ...members
        .filter(({ self }) => !self)
        .map((member) =>
          findingOf(member.name, member.stateStr, {
            warnings: unhealthy.includes(member) ? [member.stateStr] : [],
          }),
        ),
    ],
    replica_failures: failures,
    replica_warnings: unhealthy
      .filter(({ self }) => !self)
      .map(({ name, stateStr }) => `${name}: ${stateStr}`),
    replica_lag:
      own?.stateStr === 'SECONDARY' && own.optimeDate && primary?.optimeDate
        ? Math.max(0, primary.optimeDate.getTime() - own.optimeDate.getTime()) / 1_000
        : undefined,
  };
}

const databaseSchema = z.object({
  objects: z.number(),
  dataSize: z.number(),
  storageSize: z.number(),
  indexSize: z.number(),
});

/** @param response of dbStats */
export function databaseData(response: unknown) {
  const { objects, dataSize, storageSize, indexSize } = databaseSchema.parse(response);
  return { objects, datasize: dataSize, storagesize: storageSize, indexsize: indexSize };
}

import type { Clock } from '@/common/base/clock';
import type { Log } from '@/common/base/log';
import type { Database } from '@/server/db/database';
import type { SeriesFrame } from '../storage/sample-store';
import { Forwarder, type ForwardStats } from './forwarder';
import { createGraphiteTarget } from './graphite-target';
import { createRemoteWriteTarget, type RemoteWriteAddress } from './remote-write-target';
import { createSampleNamer } from './sample-namer';

/** Forwarding destinations; none by default. */
export interface ForwardConfig {
  readonly graphite?: { readonly host: string; readonly port: number } | undefined;
  readonly remoteWrite?: RemoteWriteAddress | undefined;
}

export interface ForwardingDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly log: Log;
  readonly forward?: ForwardConfig | undefined;
}

export type Forwarding = ReturnType<typeof openForwarding>;

/**
 * Forwards node samples. The queue is in memory, so samples pending at a restart stay local only.
 */
export function openForwarding({ forward = {}, ...deps }: ForwardingDeps) {
  const { graphite, remoteWrite } = forward;
  const targets = [
    ...(graphite === undefined ? [] : [createGraphiteTarget(graphite)]),
    ...(remoteWrite === undefined ? [] : [createRemoteWriteTarget(remoteWrite)]),
  ];
  const nameSamples = createSampleNamer(deps.database, deps.clock);
  const forwarders = targets.map((target) => new Forwarder({ ...deps, target, nameSamples }));

  return {
    take(frames: readonly SeriesFrame[]): void {
      for (const forwarder of forwarders) forwarder.take(frames);
    },

    /** Totals across all destinations since startup. */
    stats(): ForwardStats {
      const sum = { sent: 0, refused: 0, dropped: 0, waiting: 0 };
      for (const stats of forwarders.map((each) => each.stats())) {
        for (const name of ['sent', 'refused', 'dropped', 'waiting'] as const)
          sum[name] += stats[name];
      }
      return sum;
    },

    problems: (): string[] => forwarders.flatMap((each) => each.problem() ?? []),

    stop(): void {
      for (const forwarder of forwarders) forwarder.close();
    },
  };
}

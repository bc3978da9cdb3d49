import { z } from 'zod';
import type { CollectorMemory } from '@/agent/collectors/collector-memory';
import { defineCollector, notEligible } from '@/agent/collectors/define-collector';
import type { Host } from '@/agent/collectors/host';
import { percentOf } from '@/agent/collectors/percent-of';
import { withDenialHint } from '@/agent/collectors/security-policy';
import { fact, gauge, optional } from '@/agent/collectors/shape';
import { steadyMs } from '@/agent/collectors/steady-time';
import { messageOf } from '@/common/base/errors';
import { conntrackDrops } from '../conntrack-overflow';
import { increaseState, RecentIncrease } from '../recent-increase';
import { detectContainer } from '../virtualisation/container';

/** Sources: `/proc/sys/fs/file-nr`, `/proc/sys/net/netfilter` and `/proc/vmstat`. */
export default defineCollector({
  name: 'kernel_limits',
  summary: 'File descriptor and connection tracking usage, and recent OOM kills.',
  intervalMs: 60_000,
  shape: {
    files_percent: optional(gauge('percent', 'Open files as a percentage of fs.file-max.')),
    conntrack_percent: optional(
      gauge('percent', 'Tracked connections as a percentage of nf_conntrack_max.'),
    ),
    conntrack_drops: optional(
      gauge(
        'count',
        'Packets and connections dropped by a full table. 0 after 10 minutes without one.',
      ),
    ),
    conntrack_failure: optional(fact('Why conntrack_drops could not be read.')),
    recent_oom_kills: optional(gauge('count', 'OOM kills observed in the last 30 minutes.')),
  },
  async collect({ host, memory, signal }) {
    if (detectContainer(host) !== 'none')
      return notEligible("kernel limits belong to the container's host");
    const read = (name: string) =>
      host.tryText(`/proc/sys/${name}`)?.match(/\d+/g)?.map(Number) ?? [];
    const [files, , filesMax] = read('fs/file-nr');
    const [tracked] = read('net/netfilter/nf_conntrack_count');
    const [trackedMax] = read('net/netfilter/nf_conntrack_max');
    let failure: string | undefined;
    const onFailure = (error: unknown): undefined => {
      failure = withDenialHint(host, messageOf(error));
    };
    const data = {
      files_percent: percentOf(files, filesMax),
      conntrack_percent: percentOf(tracked, trackedMax),
      conntrack_drops:
        tracked !== undefined && trackedMax
          ? await conntrackDrops({ host, memory, signal }, tracked, trackedMax).catch(onFailure)
          : undefined,
      conntrack_failure: failure,
      recent_oom_kills: recentOomKills(host, memory),
    };
    if (Object.values(data).every((value) => value === undefined))
      return notEligible('no kernel limits found in /proc');
    return { kind: 'data', data };
  },
});

const OOM_WINDOW_MS = 30 * 60_000;
const SAVE_INTERVAL_MS = 10 * 60_000;
const savedKills = increaseState.extend({ readMs: z.number() });

function recentOomKills(
  host: Host,
  memory: Pick<CollectorMemory, 'get' | 'set'>,
): number | undefined {
  const total = /^oom_kill (\d+)/m.exec(host.tryText('/proc/vmstat') ?? '')?.[1];
  if (total === undefined) return undefined;
  const readMs = steadyMs(host);
  const saved = memory.get('kernel_limits', savedKills);
  // After a long stop, the kills since the last reading may not be recent.
  const isRecent = saved !== undefined && Math.abs(readMs - saved.readMs) < OOM_WINDOW_MS;
  const kills = new RecentIncrease(OOM_WINDOW_MS, isRecent ? saved : undefined);
  kills.record(readMs, Number(total));
  const count = kills.total(readMs);
  const isUrgent = saved?.last !== Number(total);
  // Avoids a disk write on every run of an idle host.
  if (isUrgent || !isRecent || readMs - saved.readMs >= SAVE_INTERVAL_MS)
    memory.set('kernel_limits', { ...kills.state, readMs }, { isUrgent });
  return count;
}
